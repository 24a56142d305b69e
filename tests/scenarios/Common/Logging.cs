using Armadillo.Testing.ArangoDb;

namespace Armadillo.Testing.Scenarios;

public sealed class LoggingServer : ScenarioServer;

/// <summary>A failing test between two others: its output has what the server logged meanwhile, and nothing else.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class Logging(LoggingServer fixture, IFailurePoints failurePoints)
{
    [Test]
    public async Task A_passes() => await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::modifyFail1Always");

    [Test]
    public async Task B_fails()
    {
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::modifyFail2Always");
        Check.True(false, "on purpose");
    }
}

public sealed class ChattyServer : ScenarioServer
{
    protected override void Configure(TestOptions options) => options.LogSlices = LogSliceMode.Always;
}

/// <summary>If configured, the output of a passing test has its part of the log, too.</summary>
#if TOPOLOGY_TESTS
[TopologyTests]
#endif
public sealed partial class LoggingAlways(ChattyServer fixture, IFailurePoints failurePoints)
{
    [Test]
    public async Task A_passes() => await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::modifyFail3Always");
}
