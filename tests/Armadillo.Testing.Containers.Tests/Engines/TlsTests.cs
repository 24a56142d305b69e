using Armadillo.Testing.Containers.Engines;

namespace Armadillo.Testing.Containers.Tests.Engines;

public sealed class TlsTests : IDisposable
{
    private readonly string _certificates = Directory.CreateTempSubdirectory("certificates-").FullName;

    public void Dispose() => Directory.Delete(_certificates, recursive: true);

    [Fact]
    [Needs("container-engine")]
    public async Task An_engine_with_TLS_accepts_the_certificates_of_the_docker_command()
    {
        using var engine = new TlsEngine(_certificates);
        using var client = EngineClient.Create(new EngineAddress(engine.Address, "test") { CertificateDirectory = _certificates });

        Assert.NotEmpty((await client.System.GetVersionAsync()).Version!);
    }

    [Fact]
    public void Missing_certificates_are_reported_with_a_solution()
    {
        var failure = Assert.Throws<ProcessLaunchException>(() => EngineClient.Create(new EngineAddress(new Uri("tcp://127.0.0.1:1"), "test") { CertificateDirectory = _certificates }));

        Assert.Contains($"Put ca.pem, cert.pem and key.pem into '{_certificates}', or set DOCKER_CERT_PATH.", failure.Message, StringComparison.Ordinal);
    }
}
