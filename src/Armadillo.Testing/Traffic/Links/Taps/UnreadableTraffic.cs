using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Links;

/// <summary>Says why a connection cannot be read, and how to make it readable.</summary>
internal static class UnreadableTraffic
{
    public static string Explain(ConnectionTap connection)
    {
        var problem = $"A connection to {connection.Target.Server} cannot be read, because {connection.UnreadableReason}.";
        return $"{problem} {GetRemedy(connection)}".TrimEnd();
    }

    private static string GetRemedy(ConnectionTap connection) => (connection.UnreadableReason, connection.Target.Protocol) switch
    {
        ("it uses TLS", { PlainTextSettings: { } settings }) => $"Add {settings} to the client's connection string.",
        ("it uses TLS", null or HttpWireProtocol) => "Use an http:// address, and let the server listen without a certificate.",
        ("it uses TLS", _) => "Turn off TLS in the client's connection string.",
        ("it uses GSS encryption", _) => "Add GSS Encryption Mode=Disable to the client's connection string.",
        ("it uses compression", _) => "Remove the compression from the client's connection string.",
        ("it uses HTTP/2", _) => "Let the client use HTTP/1.1, as with DefaultRequestVersion = HttpVersion.Version11.",
        ("its protocol is unknown", null) => "If a kit has a class for that protocol, add Protocol = new …Protocol() to the server's spec.",
        _ => "",
    };
}
