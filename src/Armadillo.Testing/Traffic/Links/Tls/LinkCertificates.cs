using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Armadillo.Testing.Links;

/// <summary>
/// The certificates with which the links of one server identify themselves. They are the server's own where possible, so that a client
/// which verifies its server, and a server which verifies its client, see what they would see without a link.
/// </summary>
internal sealed class LinkCertificates(string dataDirectory)
{
    private static readonly Lazy<SslStreamCertificateContext> _selfSigned = new(CreateSelfSigned);

    private readonly Dictionary<(string Certificate, DateTime Written), SslStreamCertificateContext?> _loaded = [];

    /// <summary>The copies of clients' certificates, by the thumbprints of the originals.</summary>
    private readonly Dictionary<string, SslStreamCertificateContext?> _copies = [];

    public static SslStreamCertificateContext SelfSigned => _selfSigned.Value;

    public SslStreamCertificateContext GetForServer(IReadOnlyList<(string Certificate, string Key)> files) =>
        Load(files[0]) ?? SelfSigned;

    /// <summary>Returns the certificate that a client has presented, or a copy with a key of ours; null if neither is possible.</summary>
    public SslStreamCertificateContext? FindForClient(IReadOnlyList<(string Certificate, string Key)> files, X509Certificate presented)
    {
        var known = files.Select(Load).OfType<SslStreamCertificateContext>().ToList();
        if (known.Find(context => context.TargetCertificate.Equals(presented)) is { } same)
        {
            return same;
        }

        using var original = new X509Certificate2(presented);
        if (!_copies.TryGetValue(original.Thumbprint, out var copy))
        {
            var issuer = known.Select(context => context.TargetCertificate).FirstOrDefault(candidate => HasIssued(candidate, original));
            copy = _copies[original.Thumbprint] = issuer is null ? null : CreateCopy(original, issuer);
        }

        return copy;
    }

    private static bool HasIssued(X509Certificate2 issuer, X509Certificate2 certificate)
    {
        using var chain = new X509Chain { ChainPolicy = TlsBridge.CreateChainPolicy() };
        chain.ChainPolicy.CustomTrustStore.Add(issuer);
        return chain.Build(certificate);
    }

    /// <summary>A server may require the subject and the issuer of a client's certificate.</summary>
    private static SslStreamCertificateContext CreateCopy(X509Certificate2 original, X509Certificate2 issuer)
    {
        using var key = RSA.Create(2048);
        using var issuerKey = issuer.GetRSAPrivateKey()!;
        var request = new CertificateRequest(original.SubjectName, key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var signer = X509SignatureGenerator.CreateForRSA(issuerKey, RSASignaturePadding.Pkcs1);
        using var copy = request.Create(issuer.SubjectName, signer, original.NotBefore, original.NotAfter, original.SerialNumberBytes.Span);
        using var withKey = copy.CopyWithPrivateKey(key);
        return CreateContext(withKey);
    }

    private static SslStreamCertificateContext CreateSelfSigned()
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=Armadillo link", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        return CreateContext(certificate);
    }

    /// <summary>Windows cannot use a key that exists only in memory: https://github.com/dotnet/runtime/issues/23749.</summary>
    private static SslStreamCertificateContext CreateContext(X509Certificate2 certificate) => SslStreamCertificateContext.Create(
        X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null),
        additionalCertificates: null,
        offline: true);

    private SslStreamCertificateContext? Load((string Certificate, string Key) files)
    {
        // A test may replace the files, and restart the server.
        var version = (files.Certificate, File.GetLastWriteTimeUtc(Path.Combine(dataDirectory, files.Certificate)));
        if (_loaded.TryGetValue(version, out var context))
        {
            return context;
        }

        try
        {
            using var certificate = X509Certificate2.CreateFromPemFile(
                Path.Combine(dataDirectory, files.Certificate), Path.Combine(dataDirectory, files.Key));
            context = CreateContext(certificate);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            // An engine in a virtual machine keeps the directory, so no client can have its files either.
        }

        return _loaded[version] = context;
    }
}
