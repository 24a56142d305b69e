using System.ComponentModel;
using System.Net;
using System.Net.Security;

namespace Armadillo.Testing.Kits;

/// <summary>HTTP clients for servers on this machine.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LoopbackHttp
{
    /// <summary>
    /// Creates a client without redirects, cookies, proxy or timeout (except 5 s to connect). It accepts any certificate of a loopback address, since test
    /// servers sign their own; other hosts are checked as usual. The header Host of a request counts as its host.
    /// </summary>
    public static HttpClient CreateClient() => CreateClient(CreateHandler());

    /// <summary>Creates such a client with a handler of your own, usually one that wraps the result of <see cref="CreateHandler"/>.</summary>
    public static HttpClient CreateClient(HttpMessageHandler handler) => new(handler) { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>Creates the handler that <see cref="CreateClient()"/> uses. Change it before its first use.</summary>
    public static SocketsHttpHandler CreateHandler() => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = false,
        ConnectTimeout = TimeSpan.FromSeconds(5),
        SslOptions = { RemoteCertificateValidationCallback = (sender, _, _, errors) => errors == SslPolicyErrors.None || IsLoopback(sender) },
    };

    private static bool IsLoopback(object sender) =>
        sender is SslStream stream && (stream.TargetHostName == "localhost" || stream.TargetHostName.EndsWith(".localhost", StringComparison.Ordinal) || (IPAddress.TryParse(stream.TargetHostName, out var address) && IPAddress.IsLoopback(address)));
}
