using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Armadillo.Testing.ArangoDb.Programs;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb.Tests.Processes;

/// <summary>A service provider with the ArangoDB kit and its own root directory, which is deleted afterwards.</summary>
public sealed class Lab : IAsyncDisposable
{
    private readonly ServiceProvider _services;

    public Lab(double timeoutMultiplier = 1)
    {
        Root = Directory.CreateTempSubdirectory("armadillo-arango-tests-").FullName;
        _services = new ServiceCollection().AddArmadillo(options => (options.RootDirectory, options.TimeoutMultiplier) = (Root, timeoutMultiplier)).AddArangoDb().BuildServiceProvider();
    }

    /// <summary>The emulator, unless scripts/test-arangod.sh names another arangod. Some tests change ARMADILLO_ARANGOD.</summary>
    public static Arangod TestedArangod { get; } =
        ArangodLocator.Find(Environment.GetEnvironmentVariable("TESTED_ARANGOD") ?? "emulator", searchPath: null);

    public static SingleServerSpec SingleServer { get; } = new() { Arangod = TestedArangod };

    public static AgencySpec Agency { get; } = new() { Arangod = TestedArangod };

    public static ClusterSpec Cluster { get; } = new() { Arangod = TestedArangod, FastFailover = true };

    public string Root { get; }

    public IArangoStarter Starter => _services.GetRequiredService<IArangoStarter>();

    public ITopologyStarter TopologyStarter => _services.GetRequiredService<ITopologyStarter>();

    public Task<TopologyPlan> PlanAsync(ArangoSpec spec) => TopologyStarter.PlanAsync(spec.ToTopologySpec());

    public string Write(string name, string content)
    {
        var path = Path.Combine(Root, name);
        File.WriteAllText(path, content);
        return path;
    }

    /// <summary>Writes a file with a private key and a self-signed certificate for 127.0.0.1.</summary>
    public string WriteCertificate()
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=127.0.0.1", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch.AddYears(50), DateTimeOffset.UnixEpoch.AddYears(150));
        return Write("server.pem", certificate.ExportCertificatePem() + "\n" + key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        Directory.Delete(Root, recursive: true);
    }
}
