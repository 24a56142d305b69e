using Armadillo.Testing.Links;
using Armadillo.Testing.Postgres.Tests.FailurePoints;
using Armadillo.Testing.Protocols;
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

    [Theory]
    [InlineData(1, true)]
    [InlineData(0, false)]
    public async Task A_server_that_only_a_worker_has_used_causes_a_doubt_unless_its_polls_were_empty(int rowCount, bool isDoubted)
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync(Order));
        var observed = new ObservedRequest("reports", database: null, new ProtocolRequest(RequestKind.Read, "SELECT"), size: 1)
        {
            RoundTrip = new object(),
            Response = new ProtocolResponse("ok") { RowCount = rowCount },
        };
        var omissions = new Omissions();

        omissions.AddBackgroundWork(observed, [new RequestStatement(StatementOperation.Read)]);

        Assert.Equal(isDoubted, omissions.ListRequests([.. sent], allowsEmpty: false).Any());
        Assert.Empty(omissions.ListRequests([.. sent], allowsEmpty: true));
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
    }

    [Fact]
    public async Task A_lookup_of_procedures_without_a_call_stays_in()
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync("SELECT 1 FROM information_schema.routines LIMIT 1"));

        sent.AssertExactly(1);
    }

    [Fact]
    public async Task Statements_that_went_elsewhere_fail_the_assertions_that_would_count_them()
    {
        await using var other = await shop.CreateDatabaseAsync();

        var sent = await database.RecordRequestsAsync(
            () => Task.WhenAll(database.ExecuteAsync(Order), other.ExecuteAsync("SELECT * FROM orders")));

        Assert.Contains(other.Name, Assert.Throws<RequestAssertionException>(() => sent.AssertAtMost(1)).Message, StringComparison.Ordinal);
        Assert.Throws<RequestAssertionException>(() => sent.Where(Requests.Reading("orders")));
        Assert.Contains(other.Name, sent.ToString(), StringComparison.Ordinal);
        sent.AssertExactly(1, Requests.Writing("orders"));
        sent.Except(Requests.Reading()).AssertExactly(1);
    }
}
