using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Scenarios;

public sealed class SilentServer : ScenarioServer;

/// <summary>A test that waits for something that never comes, while the server has nothing to do.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class Silent
{
    private readonly SilentServer _fixture;

    public Silent(SilentServer fixture, IOptions<ArmadilloOptions> options)
    {
        _fixture = fixture;

        // Not for the start, which may be silent for longer.
        options.Value.Lifecycle.SilenceTimeout = TimeSpan.FromSeconds(1);
    }

    [Test]
    public async Task A_waits_for_ever() => await new TaskCompletionSource().Task;

    [Test]
    public void B_finds_the_server_running() => Check.Equal(InstanceState.Running, _fixture.Server.State);
}
