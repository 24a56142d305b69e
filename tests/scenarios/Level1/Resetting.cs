namespace Armadillo.Testing.Scenarios.Level1;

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
