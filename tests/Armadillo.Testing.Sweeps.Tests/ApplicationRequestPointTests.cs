using Armadillo.Testing.Postgres;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.Sweeps.Tests;

/// <summary>Failure points at the requests of an application that polls and retries, as a process.</summary>
[Needs("postgres")]
[Slow]
[Collection(nameof(BusyShop))]
public sealed class ProcessRequestPointTests(BusyShop shop, TestDatabase database)
{
    [Fact]
    public async Task The_application_retries_failed_commits_beside_its_heartbeat()
    {
        var point = await shop["db"].FailurePoints.SetAsync(Requests.Commit, PostgresErrors.SerializationFailure.Times(2));

        await shop["twin"].HttpClient.PostAsync("/save", CancellationToken.None);

        Assert.Equal(2, await point.CountHitsAsync());
        Assert.Equal(1, await database.CountAsync("orders"));
    }

    [Fact]
    public async Task A_recording_has_the_statements_of_the_process_and_not_the_call_to_it()
    {
        var sent = await shop.RecordRequestsAsync(() => shop["twin"].HttpClient.PostAsync("/save", CancellationToken.None));

        Assert.Single(sent.Where(Requests.Writing("orders")));
        Assert.Empty(sent.Where(Requests.Http("POST", "/save")));
        Assert.True(sent.MayIncludeBackgroundWork);
    }

    [Fact]
    public async Task A_retry_after_a_lost_commit_stores_the_order_twice()
    {
        await shop["db"].FailurePoints.SetAsync(Requests.Commit, Fail.LoseResponse.Once());

        await shop["twin"].HttpClient.PostAsync("/save", CancellationToken.None);

        Assert.Equal(2, await database.CountAsync("orders"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_request_that_is_still_paused_is_not_retried_during_the_next_test(int round)
    {
        Assert.Equal(0, await database.CountAsync("orders"));
        var point = await shop["db"].FailurePoints.SetAsync(Requests.Writing("lines"), Fail.Pause);

        _ = shop["twin"].HttpClient.PostAsync($"/save?round={round}", CancellationToken.None);

        await point.WaitForHitAsync();
    }
}

/// <summary>The same for an application in the test process.</summary>
[Needs("postgres")]
[Slow]
[Collection(nameof(Backend))]
public sealed class HostedRequestPointTests(Backend backend, TestDatabase database)
{
    [Fact]
    public async Task The_resilience_handler_retries_a_call_to_another_application()
    {
        await using var factory = backend.CreateFactory();
        var point = await backend["payments"].FailurePoints.SetAsync(Requests.Http("POST", "/charges"), HttpErrors.Status(503).Times(2));

        await factory.CreateClient().PostAsync("/pay", CancellationToken.None);

        Assert.Equal(2, await point.CountHitsAsync());
        Assert.Equal(1, await database.CountAsync("charges"));
    }

    [Fact]
    public async Task EF_Core_retries_a_batch_whose_second_statement_has_deadlocked()
    {
        await using var factory = backend.CreateFactory();
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), PostgresErrors.Deadlock.Once());

        await factory.CreateClient().PostAsync("/save", CancellationToken.None);

        Assert.Equal((1, 1), (await database.CountAsync("orders"), await database.CountAsync("lines")));
    }
}
