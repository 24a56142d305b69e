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

    private readonly Dictionary<string, SslStreamCertificateContext?> _loaded = [];

    public static SslStreamCertificateContext SelfSigned => _selfSigned.Value;

    public SslStreamCertificateContext GetForServer(IReadOnlyList<(string Certificate, string Key)> files) =>
        Load(files[0]) ?? SelfSigned;

    /// <summary>Returns the certificate that a client has presented, with its key; null if the key is unknown.</summary>
    public SslStreamCertificateContext? FindForClient(IReadOnlyList<(string Certificate, string Key)> files, X509Certificate presented) =>
        files.Select(Load).FirstOrDefault(known => known?.TargetCertificate.Equals(presented) == true);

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
        if (_loaded.TryGetValue(files.Certificate, out var context))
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

        return _loaded[files.Certificate] = context;
    }
}
