using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Armadillo.Testing.Native;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Links;

/// <summary>
/// Surrounds the tap of a connection whose client may ask for TLS. If it does, the bridge has one TLS session with the client and another
/// with the server, and the tap reads the plain text between them. Both ends still see TLS, on which a login may depend.
/// </summary>
/// <param name="reader">Recognizes the request for TLS.</param>
/// <param name="certificates">Those of the server.</param>
/// <param name="tap">Gets the plain text.</param>
/// <param name="forward">Puts bytes into the pipe of a direction.</param>
internal sealed class TlsBridge(
    ITlsReader reader, LinkCertificates certificates, ConnectionTap tap, Action<LinkDirections, ReadOnlySpan<byte>> forward)
{
    private const int MaxRecordLength = 16 * 1024;

    /// <summary>What current servers offer with an RSA key. The default of .NET on Linux lacks ChaCha20 for TLS 1.2.</summary>
    private static readonly TlsCipherSuite[] _cipherSuites =
    [
        TlsCipherSuite.TLS_AES_128_GCM_SHA256, TlsCipherSuite.TLS_AES_256_GCM_SHA384, TlsCipherSuite.TLS_CHACHA20_POLY1305_SHA256,
        TlsCipherSuite.TLS_AES_128_CCM_SHA256, TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, TlsCipherSuite.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
    ];

    /// <summary>What the client has sent while it is undecided whether it asks for TLS; null afterwards.</summary>
    private ArrayBufferWriter<byte>? _firstBytes = new();

    /// <summary>Null without TLS.</summary>
    private (Session Client, Session Server)? _sessions;

    private bool _isClosed;

    /// <summary>Trusts nothing and fetches nothing, which spares the thread of the links the machine's certificate store.</summary>
    public static X509ChainPolicy CreateChainPolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };

    [SuppressMessage("Security", "CA5359", Justification = "The server behind the link verifies the client itself.")]
    public static SslServerAuthenticationOptions CreateServerOptions(SslStreamCertificateContext certificate) => new()
    {
        ServerCertificateContext = certificate,
        ClientCertificateRequired = true,
        CipherSuitesPolicy = HostPlatform.IsLinux ? new CipherSuitesPolicy(_cipherSuites) : null,
        RemoteCertificateValidationCallback = static (_, _, _, _) => true,
        CertificateChainPolicy = CreateChainPolicy(),
        AllowTlsResume = false,
    };

    [SuppressMessage("Security", "CA5359", Justification = "The link leads to a server of the tests.")]
    public static SslClientAuthenticationOptions CreateClientOptions() => new()
    {
        TargetHost = "",
        RemoteCertificateValidationCallback = static (_, _, _, _) => true,
        CertificateChainPolicy = CreateChainPolicy(),
        AllowTlsResume = false,
    };

    /// <summary>Takes what has arrived from one end.</summary>
    public void Add(LinkDirections direction, LinkChunkKind kind, ReadOnlySpan<byte> data)
    {
        if (direction == LinkDirections.Requests && _firstBytes is { } firstBytes)
        {
            firstBytes.Write(data);
            Decide(firstBytes.WrittenSpan, hasEnded: kind != LinkChunkKind.Data);
        }
        else if (kind == LinkChunkKind.Data && _sessions is var (client, server))
        {
            (direction == LinkDirections.Requests ? client : server).Transport.Add(data);
        }
        else if (kind == LinkChunkKind.Data)
        {
            tap.Add(direction, kind, data);
        }

        if (kind != LinkChunkKind.Data && !_isClosed)
        {
            tap.Add(direction, kind, []);
        }
    }

    /// <summary>Takes what the tap lets pass.</summary>
    public void Forward(LinkDirections direction, ReadOnlySpan<byte> data)
    {
        if (_sessions is not var (client, server))
        {
            forward(direction, data);
            return;
        }

        try
        {
            (direction == LinkDirections.Requests ? server : client).Stream.Write(data);
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            tap.Break();
        }
    }

    /// <summary>Frees the sessions. It must not be called from a call of the bridge.</summary>
    public void Release()
    {
        _sessions?.Client.Stream.Dispose();
        _sessions?.Server.Stream.Dispose();
    }

    public void OnClosed() => _isClosed = true;

    private void Decide(ReadOnlySpan<byte> firstBytes, bool hasEnded)
    {
        var length = hasEnded ? 0 : reader.MeasureTlsRequest(firstBytes);
        if (length is null || length > firstBytes.Length)
        {
            return;
        }

        _firstBytes = null;
        if (length == 0 || !TlsTrial.HasPassed)
        {
            tap.Add(LinkDirections.Requests, LinkChunkKind.Data, firstBytes);
            return;
        }

        var (client, server) = (CreateSession(LinkDirections.Responses), CreateSession(LinkDirections.Requests));
        _sessions = (client, server);
        forward(LinkDirections.Requests, firstBytes[..length.Value]);
        client.Transport.Add(firstBytes[length.Value..]);
        _ = BreakOnFailureAsync(ConnectAsync(client.Stream, server.Stream));
    }

    private Session CreateSession(LinkDirections outgoing)
    {
        var transport = new TlsTransport(data =>
        {
            if (!_isClosed)
            {
                forward(outgoing, data);
            }
        });
        return new Session(transport, new SslStream(transport));
    }

    /// <summary>The client comes first, because the server must get the same version, cipher and client certificate.</summary>
    private async Task ConnectAsync(SslStream client, SslStream server)
    {
        var files = reader.CertificateFiles;
        await client.AuthenticateAsServerAsync(CreateServerOptions(certificates.GetForServer(files))).ConfigureAwait(false);
        var asClient = CreateClientOptions();
        asClient.EnabledSslProtocols = client.SslProtocol;
        asClient.CipherSuitesPolicy = HostPlatform.IsLinux ? new CipherSuitesPolicy([client.NegotiatedCipherSuite]) : null;
        asClient.ClientCertificateContext = client.RemoteCertificate is { } presented ? certificates.FindForClient(files, presented) : null;
        await server.AuthenticateAsClientAsync(asClient).ConfigureAwait(false);
        _ = BreakOnFailureAsync(DecryptAsync(server, LinkDirections.Responses));
        await DecryptAsync(client, LinkDirections.Requests).ConfigureAwait(false);
    }

    private async Task DecryptAsync(SslStream sender, LinkDirections direction)
    {
        var buffer = new byte[MaxRecordLength];

        // The end of the session is not passed on: the end of the stream follows it.
        while (await sender.ReadAsync(buffer).ConfigureAwait(false) is > 0 and var count && !_isClosed)
        {
            tap.Add(direction, LinkChunkKind.Data, buffer.AsSpan(0, count));
        }
    }

    private async Task BreakOnFailureAsync(Task work)
    {
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (Exception)
        {
            // An end that refuses the handshake or sends a broken record would lose its connection without a link too.
            tap.Break();
        }
    }

    private sealed record Session(TlsTransport Transport, SslStream Stream);
}
