using Armadillo.Testing.Postgres.Tests.FailurePoints;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.Recordings;

public sealed class OmissionTests(StrictShop shop, TestDatabase database) : IClassFixture<StrictShop>
{
    [Fact]
    public async Task A_recording_whose_statements_were_all_background_work_fails_with_the_remedy()
    {
        await using var worker = await WorkerHost.StartAsync(database.ConnectionString);

        var sent = await database.RecordRequestsAsync(DelegateAsync);
        var expected = await database.RecordRequestsAsync(DelegateAsync, new() { AllowEmpty = true });

        var failure = Assert.Throws<RequestAssertionException>(() => sent.AssertNoRepeats());
        Assert.Contains("IncludeBackgroundWork", failure.Message, StringComparison.Ordinal);
        Assert.Throws<RequestAssertionException>(() => sent.Where(Requests.Writing()));
        expected.AssertExactly(0);

        Task DelegateAsync() => worker.RunAsync(() => database.ExecuteAsync(Order));
    }

    [Fact]
    public async Task A_recording_whose_statements_all_went_elsewhere_names_that_database()
    {
        await using var other = await shop.CreateDatabaseAsync();

        var sent = await database.RecordRequestsAsync(() => other.ExecuteAsync(Order));

        Assert.Contains(other.Name, Assert.Throws<RequestAssertionException>(() => sent.AssertAtMost(5)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_query_of_types_stays_in_unless_the_driver_has_made_it()
    {
        await using var source = NpgsqlDataSource.Create(database.ConnectionString);
        await using var command = source.CreateCommand("SELECT typname FROM pg_type");

        var sent = await database.RecordRequestsAsync(command.ExecuteScalarAsync);

        Assert.Equal(command.CommandText, Assert.Single(sent.Where(Requests.Reading())).Text);
        Assert.DoesNotContain(sent.Content.Doubts, doubt => doubt.Text.Contains("driver", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_recording_warns_if_some_of_its_statements_went_elsewhere()
    {
        await using var other = await shop.CreateDatabaseAsync();

        var sent = await database.RecordRequestsAsync(() => Task.WhenAll(database.ExecuteAsync(Order), other.ExecuteAsync(Order)));

        sent.AssertExactly(1);
        Assert.Contains(sent.Content.Context.Warnings.Printed, warning => warning.Contains(other.Name, StringComparison.Ordinal));
    }
}
