using System.Web;
using Npgsql;

namespace Armadillo.Testing.Postgres.Existing;

/// <summary>Reads how to reach a server that others run.</summary>
internal static class ExistingServerAddress
{
    private const string Advice = "Give a connection string of Npgsql, or a URL such as postgres://user:password@localhost:5432.";

    /// <param name="text">A connection string of Npgsql, or a URL as libpq takes it.</param>
    /// <exception cref="SpecException">It is neither. The message does not repeat the text, which contains a password.</exception>
    public static NpgsqlConnectionStringBuilder Parse(string text)
    {
        text = text.Trim();
        NpgsqlConnectionStringBuilder builder;
        try
        {
            builder = text.Split("://")[0].ToUpperInvariant() is "POSTGRES" or "POSTGRESQL" ? ParseUrl(new Uri(text)) : new(text);
        }
        catch (Exception e) when (e is ArgumentException or FormatException or KeyNotFoundException or OverflowException)
        {
            throw CreateException($"cannot be read. {Advice} In a URL, special characters of the password need percent-encoding.");
        }

        builder.Username ??= "postgres";
        builder.Database ??= "postgres";
        return Uri.CheckHostName(builder.Host) != UriHostNameType.Unknown
            ? builder
            : throw CreateException($"must name one host, with the port apart from it, and no socket. {Advice}");
    }

    private static NpgsqlConnectionStringBuilder ParseUrl(Uri url)
    {
        var credentials = url.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString).ToList();
        var builder = new NpgsqlConnectionStringBuilder
        {
            Host = url.DnsSafeHost,
            Port = url.Port < 0 ? NpgsqlConnection.DefaultPort : url.Port,
            Username = credentials[0].Length > 0 ? credentials[0] : null,
            Password = credentials.ElementAtOrDefault(1),
            Database = url.AbsolutePath.Length > 1 ? Uri.UnescapeDataString(url.AbsolutePath[1..]) : null,
        };
        var options = HttpUtility.ParseQueryString(url.Query);
        foreach (var name in options.AllKeys)
        {
            var value = options[name] ?? "";
            _ = name switch
            {
                "sslmode" => builder["SSL Mode"] = value.Replace("-", "", StringComparison.Ordinal),
                "sslrootcert" => builder.RootCertificate = value,
                _ => throw CreateException("has a URL option other than sslmode and sslrootcert. Use a connection string of Npgsql."),
            };
        }

        return builder;
    }

    private static SpecException CreateException(string problem) => new("Postgres", [$"ExistingServer {problem}"]);
}
