#if TUNIT
namespace Armadillo.Testing.Scenarios.Level1;

public sealed class HookFileServer : FileServer;

/// <summary>The hooks before a test belong to it, also when they use a fixture in a static field.</summary>
public sealed class StaticFixtureInHook
{
    [Before(Test)]
    public void Write() => Servers.Files.CheckAndWrite();

    [Test]
    public void A_writes() => Check.Equal(2, Directory.GetFiles(Servers.Files.Server.Directories.Data).Length);

    [Test]
    public void B_finds_the_baseline_and_disposes_the_fixture() => Servers.Files.Dispose();

    private static class Servers
    {
        public static HookFileServer Files { get; } = new();
    }
}
#endif
