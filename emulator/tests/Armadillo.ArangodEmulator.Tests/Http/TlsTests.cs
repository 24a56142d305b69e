using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Http;

[SuppressMessage("Security", "CA5359", Justification = "The certificates of the test are signed by themselves.")]
[Slow]
public sealed class TlsTests
{
    [Fact]
    public async Task Http2_is_agreed_on_over_tls_and_every_endpoint_serves()
    {
        using var scratch = new ScratchDirectory();
        var (secure, plain, other) = (FreePorts.One(), FreePorts.One(), FreePorts.One());
        await using var server = EmulatorProcess.Start(SingleServer.Arguments(
            plain, scratch.At("data"), "--server.endpoint", $"http+ssl://127.0.0.1:{secure}", "--server.endpoint", $"tcp://127.0.0.1:{other}",
            "--server.endpoint", $"http+unix://{scratch.At("socket")}", "--ssl.keyfile", scratch.Write("key.pem", KeyFile("one")),
            "--server.authentication", "false"));
        await server.WaitUntilReadyAsync();
        using var client = new HttpClient(new SocketsHttpHandler
        {
            SslOptions = new SslClientAuthenticationOptions { RemoteCertificateValidationCallback = static (_, _, _, _) => true },
        })
        {
            DefaultRequestVersion = new Version(2, 0),
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using var answer = await client.GetAsync(new Uri($"https://127.0.0.1:{secure}/_api/version"));
        Assert.Equal((new Version(2, 0), 200), (answer.Version, (int)answer.StatusCode));
        Assert.Equal(200, (await Requests.GetAsync(plain, "/_api/version")).Status);
        Assert.Equal(200, (await Requests.GetAsync(other, "/_api/version")).Status);
        Assert.True(File.Exists(scratch.At("socket")));
    }

    private static string KeyFile(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }
}
