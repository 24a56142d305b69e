using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;

namespace Armadillo.Testing.TUnit.Scenarios;

public sealed class RowsServer : ScenarioServer;

/// <summary>Each data row is a separate test.</summary>
public sealed class Rows(RowsServer fixture, IFailurePoints failurePoints)
{
    [Test]
    [Arguments("one")]
    [Arguments("two")]
    public async Task Leaves_a_failure_point(string name)
    {
        Console.WriteLine($"row {name}");
        Check.Empty(await failurePoints.ListAsync(fixture.Server));
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
        Check.True(name != "two", "on purpose");
    }
}

public sealed class RepeatedServer : ScenarioServer;

/// <summary>Each attempt of a test has its own scope, around the hooks and the disposal.</summary>
public sealed class Repeated(RepeatedServer fixture, IFailurePoints failurePoints) : IAsyncDisposable
{
    private static int _tries;
    private static int _disposals;

    [Before(Test)]
    public async Task BeforeEachAsync()
    {
        Check.Empty(await failurePoints.ListAsync(fixture.Server));
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
    }

    [Test]
    [Retry(3)]
    public void A_succeeds_at_the_second_attempt() => Check.Equal(2, Interlocked.Increment(ref _tries));

    [Test]
    public void B_finds_each_attempt_disposed_once() => Check.Equal(2, _disposals);

    [After(Test)]
    public async Task AfterEachAsync() =>
        Check.Equal("RocksDBCollection::removeFail1Always", string.Join(",", await failurePoints.ListAsync(fixture.Server)));

    public async ValueTask DisposeAsync()
    {
        Check.Equal("RocksDBCollection::removeFail1Always", string.Join(",", await failurePoints.ListAsync(fixture.Server)));
        Interlocked.Increment(ref _disposals);
    }
}

public sealed class LimitedServer : ScenarioServer;

/// <summary>The wait for the server does not count against the time limit of a test.</summary>
public sealed class Limited(LimitedServer fixture, IFailurePoints failurePoints)
{
    [Test]
    [Timeout(3000)]
    public async Task A_takes_too_long(CancellationToken cancellationToken)
    {
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always", cancellationToken: cancellationToken);
        await Task.Delay(Timeout.Infinite, cancellationToken);
    }

    [Test]
    public async Task B_finds_its_server_clean() => Check.Empty(await failurePoints.ListAsync(fixture.Server));
}

public sealed class CancelledServer : ScenarioServer;

/// <summary>A crash cancels the token of the test.</summary>
public sealed class Cancelled(CancelledServer fixture)
{
    [Test]
    public async Task Waits_for_something_else(CancellationToken cancellationToken)
    {
        var output = TestContext.Current!.Output;
        _ = cancellationToken.Register(() => output.WriteLine("the token was cancelled"));
        Outside.Kill(fixture.Server.Instance);
        await Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
