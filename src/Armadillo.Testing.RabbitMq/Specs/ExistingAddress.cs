using System.Globalization;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>Reads <see cref="RabbitMqSpec.ExistingServer"/>. No message repeats it, because it contains a password.</summary>
internal static class ExistingAddress
{
    private const int DefaultPort = 5672;
    private const string DefaultManagementPort = "15672";
    private const string ManagementOption = "?management=";

    private const string Malformed = "must be amqp://user:password@host:port with special characters percent-encoded, "
        + "optionally followed by ?management=PORT_OR_URL.";

    /// <exception cref="SpecException">It cannot be used.</exception>
    public static Login Parse(string text)
    {
        if (!Uri.TryCreate(text.Trim(), UriKind.Absolute, out var url) || url is not { Scheme: "amqp", Host.Length: > 0, Fragment: "" }
            || (url.Query.Length > 0 && !url.Query.StartsWith(ManagementOption, StringComparison.Ordinal)))
        {
            throw Refuse(url?.Scheme == "amqps" ? "asks for TLS, which this kit does not support." : Malformed);
        }

        if (Uri.UnescapeDataString(url.AbsolutePath) is not ("" or "/" or "//"))
        {
            throw Refuse(url.AbsolutePath.Contains('@', StringComparison.Ordinal)
                ? Malformed
                : "names a virtual host; leave it out, because the kit creates its own. VirtualHost chooses its name.");
        }

        var management = url.Query.Length == 0 ? DefaultManagementPort : Uri.UnescapeDataString(url.Query[ManagementOption.Length..]);
        var address = management.Length > 0 && management.All(char.IsAsciiDigit) ? $"http://{url.Host}:{management}" : management;
        if (!Uri.TryCreate(address, UriKind.Absolute, out var managementUrl)
            || managementUrl is not { Scheme: "http" or "https", UserInfo: "", Query: "" })
        {
            throw Refuse("must have a port or an HTTP address without a user after ?management=.");
        }

        // The defaults are those of AMQP clients.
        var login = url.UserInfo.Length == 0 ? [] : url.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString).ToList();
        var endpoint = new Uri(string.Create(CultureInfo.InvariantCulture, $"amqp://{url.Host}:{(url.Port < 0 ? DefaultPort : url.Port)}"));
        return new Login(endpoint, managementUrl, login.ElementAtOrDefault(0) ?? "guest", login.ElementAtOrDefault(1) ?? "guest");
    }

    private static SpecException Refuse(string problem) => new("RabbitMQ", [$"ExistingServer {problem}"]);
}
