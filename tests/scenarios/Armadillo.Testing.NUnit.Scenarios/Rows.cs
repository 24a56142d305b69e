using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;

namespace Armadillo.Testing.NUnit.Scenarios;

public sealed class RowsServer : ScenarioServer;

/// <summary>Each set of arguments, of the class or of a method, is a separate test.</summary>
[TopologyTests("first")]
[TopologyTests("second")]
public sealed class Rows(RowsServer fixture, string row, IFailurePoints failurePoints)
{
    [TestCase("one")]
    [TestCase("two")]
    public async Task Leaves_a_failure_point(string name)
    {
        await TestContext.Out.WriteLineAsync($"row {row} {name}");
        Check.Empty(await failurePoints.ListAsync(fixture.Server));
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
        Check.True(name != "two", "on purpose");
    }
}

public sealed class RepeatedServer : ScenarioServer;

/// <summary>Each attempt of a test has its own scope.</summary>
[TopologyTests]
public sealed class Repeated(RepeatedServer fixture, IFailurePoints failurePoints, ITestRun run)
{
    private static int _tries;

    [Test]
    [Retry(3)]
    public async Task A_succeeds_at_the_second_attempt()
    {
        run.WriteOutput($"attempt {run.Test.Id.Split(' ')[1]}");
        Assert.That(await failurePoints.ListAsync(fixture.Server), Is.Empty);
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
        Assert.That(Interlocked.Increment(ref _tries), Is.EqualTo(2));
    }

    [Test]
    [Repeat(2)]
    public async Task B_runs_twice()
    {
        Assert.That(await failurePoints.ListAsync(fixture.Server), Is.Empty);
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
    }

    [Test]
    [CancelAfter(600_000)]
    public void C_has_the_token_of_CancelAfter(CancellationToken cancellationToken) =>
        Assert.That(run.CancellationToken.CanBeCanceled && run.CancellationToken == cancellationToken, Is.True);
}
