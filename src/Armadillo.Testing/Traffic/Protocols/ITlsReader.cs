namespace Armadillo.Testing.Protocols;

/// <summary>
/// What a <see cref="ProtocolReader"/> can add so that the link decrypts its connection. The protocol's client must ask for TLS with its
/// first message, and begin the handshake without waiting for a response. The reader gets everything after the handshake as plain text.
/// </summary>
public interface ITlsReader
{
    /// <summary>
    /// The PEM files in the server's data directory with which the link identifies itself: first those of the server, then those that its
    /// clients may use and those of their authority. Without the server's files, the link uses a self-signed certificate.
    /// </summary>
    IReadOnlyList<(string Certificate, string Key)> CertificateFiles { get; }

    /// <summary>Returns the length of the message with which the client asks for TLS.</summary>
    /// <param name="firstBytes">What the client has sent so far.</param>
    /// <returns>Zero if the link shall not decrypt the connection; <see langword="null"/> if more bytes are needed to decide.</returns>
    int? MeasureTlsRequest(ReadOnlySpan<byte> firstBytes);
}
