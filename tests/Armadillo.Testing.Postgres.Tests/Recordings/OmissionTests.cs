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
    public async Task A_recording_warns_of_a_server_whose_statements_were_all_background_work()
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync(Order));
        var omissions = new Omissions();
        omissions.AddBackgroundWork("postgres", statementCount: 3);
        omissions.AddBackgroundWork("reports", statementCount: 3);

        var doubt = Assert.Single(omissions.ListDoubts([.. sent], allowsEmpty: false));

        Assert.Contains("nothing for reports", doubt.Text, StringComparison.Ordinal);
        Assert.Empty(omissions.ListDoubts([.. sent], allowsEmpty: true));
    }

    [Fact]
    public async Task A_recording_whose_statements_all_went_elsewhere_names_that_database()
    {
        await using var other = await shop.CreateDatabaseAsync();

        var sent = await database.RecordRequestsAsync(() => other.ExecuteAsync(Order));

        Assert.Contains(other.Name, Assert.Throws<RequestAssertionException>(() => sent.AssertAtMost(5)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("SET app.tenant = 'a'; ")]
    public async Task A_query_of_types_stays_in_unless_the_driver_has_made_it(string preparation)
    {
        const string Query = "SELECT typname FROM pg_type";
        await using var source = NpgsqlDataSource.Create(database.ConnectionString);
        await using var command = source.CreateCommand(preparation + Query);

        var sent = await database.RecordRequestsAsync(command.ExecuteScalarAsync);

        Assert.Equal(Query, Assert.Single(sent.Where(Requests.Reading())).Text);
        Assert.DoesNotContain(sent.Parsed.Doubts, doubt => doubt.Text.Contains("driver", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_lookup_of_procedures_without_a_call_is_named()
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync("SELECT 1 FROM information_schema.routines LIMIT 1"));

        Assert.Contains(sent.Parsed.Doubts, doubt => doubt.Text.Contains("information_schema.routines", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_recording_warns_if_some_of_its_statements_went_elsewhere()
    {
        await using var other = await shop.CreateDatabaseAsync();

        var sent = await database.RecordRequestsAsync(() => Task.WhenAll(database.ExecuteAsync(Order), other.ExecuteAsync(Order)));

        sent.AssertExactly(1);
        Assert.Contains(sent.Parsed.RecordedAction.Warnings.Printed, warning => warning.Contains(other.Name, StringComparison.Ordinal));
    }
}
