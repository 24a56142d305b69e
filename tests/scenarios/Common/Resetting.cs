using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Scenarios;

/// <summary>A server whose only state is its data directory.</summary>
public abstract class FileServer() : ServerFixture("sleep", "1000")
{
    /// <summary>Fails when an earlier test's file is there, and leaves one.</summary>
    public void CheckAndWrite()
    {
        var data = Server.Directories.Data;
        Check.Equal("baseline", string.Join(", ", Directory.GetFiles(data).Select(Path.GetFileName)));
        File.WriteAllText(Path.Combine(data, "of-a-test"), "");
    }

    protected override ServerSpec Configure(ServerSpec spec) => spec with { ResetDataDirectory = true };

    protected override void ConfigureServices(IServiceCollection services) => ScenarioRoot.Use(services, GetType().Name);

    protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
        File.WriteAllTextAsync(Path.Combine(Server.Directories.Data, "baseline"), "", cancellationToken);
}

public sealed class AskedFileServer : FileServer;

public sealed class StaticFileServer : FileServer;

/// <summary>A fixture is reset whether a test asks for it or takes it from a static field.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class Resetting(AskedFileServer asked)
{
    [Test]
    public void A_writes() => CheckAndWrite();

    [Test]
    public void B_finds_the_baseline() => CheckAndWrite();

    [Test]
    public void C_finds_it_again_and_disposes_the_static_fixture()
    {
        CheckAndWrite();
        Servers.Files.Dispose();
    }

    private void CheckAndWrite()
    {
        asked.CheckAndWrite();
        Servers.Files.CheckAndWrite();
    }

    private static class Servers
    {
        public static StaticFileServer Files { get; } = new();
    }
}
