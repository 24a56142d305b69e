using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;

namespace Armadillo.Testing.MSTest.Scenarios;

public sealed class RowsServer : ScenarioServer;

/// <summary>Each data row is a separate test.</summary>
[TopologyTests]
public sealed partial class Rows(RowsServer fixture, TestContext context, IFailurePoints failurePoints)
{
    [TestMethod]
    [DataRow("one")]
    [DataRow("two")]
    public async Task Leaves_a_failure_point(string name)
    {
        context.WriteLine($"row {name}");
        Check.Empty(await failurePoints.ListAsync(fixture.Server));
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
        Check.True(name != "two", "on purpose");
    }
}

public sealed class RepeatedServer : ScenarioServer;

/// <summary>Each attempt of a test has its own scope, around the methods that MSTest calls before and after it.</summary>
[TopologyTests]
public sealed partial class Repeated(RepeatedServer fixture, IFailurePoints failurePoints) : IAsyncDisposable
{
    private static int _tries;

    [TestInitialize]
    public async Task BeforeEachAsync()
    {
        Check.Empty(await failurePoints.ListAsync(fixture.Server));
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
    }

    [TestMethod]
    [Retry(3)]
    public void A_succeeds_at_the_second_attempt() => Assert.AreEqual(2, Interlocked.Increment(ref _tries));

    [TestCleanup]
    public async Task AfterEachAsync() =>
        Check.Equal("RocksDBCollection::removeFail1Always", string.Join(",", await failurePoints.ListAsync(fixture.Server)));

    public async ValueTask DisposeAsync() => await fixture.Server.GetAsync("/_api/version");
}

public sealed class LimitedServer : ScenarioServer;

/// <summary>The wait for the server does not count against the time limit of a test.</summary>
[TopologyTests]
public sealed partial class Limited(LimitedServer fixture, TestContext context, ITestRun run, IFailurePoints failurePoints)
{
    [TestMethod]
    [Timeout(3000, CooperativeCancellation = true)]
    public async Task A_takes_too_long()
    {
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
        await Task.Delay(Timeout.Infinite, run.CancellationToken);
    }

    [TestMethod]
    public async Task B_finds_its_server_clean()
    {
        Check.True(!context.CancellationToken.IsCancellationRequested);
        Check.Empty(await failurePoints.ListAsync(fixture.Server));
    }
}

/// <summary>A class without servers is a test class like any other.</summary>
[TopologyTests]
public sealed class WithoutServers
{
    [TestMethod]
    public void Passes() => Check.True(true);
}
