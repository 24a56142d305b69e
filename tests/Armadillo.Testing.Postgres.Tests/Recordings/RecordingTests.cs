using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres.Tests.FailurePoints;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.Recordings;

/// <summary>The recordings of tests that share their server.</summary>
[Needs("pgbouncer")]
public sealed class DatabaseRecordingTests(ObservedBank bank, TestDatabase database) : IClassFixture<ObservedBank>
{
    [Fact]
    public async Task Each_statement_has_its_transaction_and_outcome_and_no_values()
    {
        var sent = await database.RecordRequestsAsync(async () =>
        {
            await using var connection = await OpenAsync(database.ConnectionString);
            await RunAsync(connection, $"SELECT id FROM accounts /* {Guid.NewGuid()} */ WHERE 'secret' IS NOT NULL; {Order}");
            await RunAsync(connection, "BEGIN; UPDATE accounts SET balance = 0; COMMIT; BEGIN");
            await ObserveAsync(() => RunAsync(connection, $"{Order}; INSERT INTO accounts VALUES (1); {Payment}"));
            await RunAsync(connection, "ROLLBACK");
            await using var import = await connection.BeginTextImportAsync("COPY orders FROM STDIN");
            await import.WriteAsync("1\n2\n3\n");
        });

        Assert.Equal(
            """
            postgres (transaction 1, batch 1): SELECT id FROM accounts WHERE ? IS NOT NULL [2 rows]
            postgres (transaction 1, batch 1): INSERT INTO orders VALUES (?) [1 row]
            postgres (transaction 2, batch 2): BEGIN
            postgres (transaction 2, batch 2): UPDATE accounts SET balance = ? [2 rows]
            postgres (transaction 2, batch 2): COMMIT
            postgres (transaction 3, batch 2): BEGIN
            postgres (transaction 3, batch 3): INSERT INTO orders VALUES (?) [1 row]
            postgres (transaction 3, batch 3): INSERT INTO accounts VALUES (?) [error 23505]
            postgres (transaction 3, batch 3): INSERT INTO payments VALUES (?) [skipped]
            postgres (transaction 3): ROLLBACK
            postgres: COPY orders FROM STDIN [3 rows]
            """,
            string.Join('\n', sent));
        Assert.All(sent, entry => Assert.NotNull(entry.Duration));
        Assert.Equal("secret", sent[0].Statement.Values[0].Text);
    }

    [Fact]
    public async Task Overlapping_recordings_have_only_their_own_databases()
    {
        await using var other = await bank.CreateDatabaseAsync();
        RequestRecording? inner = null;

        var outer = await database.RecordRequestsAsync(async () =>
            inner = await other.RecordRequestsAsync(() => Task.WhenAll(database.ExecuteAsync(Order), other.ExecuteAsync(Payment))));

        Assert.Equal(Order, Assert.Single(outer.Except(Requests.Writing("payments"))).Statement.Source);
        Assert.Equal(Payment, Assert.Single(inner!.Except(Requests.Writing("orders"))).Statement.Source);
        Assert.False(outer.MayIncludeBackgroundWork);
    }

    [Fact]
    public async Task A_shared_server_cannot_be_recorded_as_a_whole()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => bank.RecordRequestsAsync(() => Task.CompletedTask));

        Assert.Contains("[ExclusiveAccess]", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_call_of_a_routine_is_no_proof_that_nothing_was_written()
    {
        await database.ExecuteAsync($"CREATE PROCEDURE settle() LANGUAGE sql AS '{Order}'");

        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync("CALL settle()"));

        var failure = Assert.Throws<InvalidOperationException>(() => sent.Where(Requests.Writing("orders")));
        Assert.Contains("1 × CALL settle()", failure.Message, StringComparison.Ordinal);
        Assert.Throws<RequestAssertionException>(() => sent.AssertAtMost(0, Requests.Writing()));
        Assert.Empty(sent.Except(Requests.Containing("settle")).Where(Requests.Writing()));
        Assert.Empty(sent.Where(Requests.Commit));
    }

    [Theory]
    [InlineData("SELECT to_tsvector('a') @@ to_tsquery('a')", 1)]
    [InlineData("SELECT FROM orders; SELECT FROM pg_type", 2)]
    public async Task A_query_that_resembles_those_of_a_driver_stays_in(string sql, int count) =>
        Assert.Equal(count, (await database.RecordRequestsAsync(() => database.ExecuteAsync(sql))).Where(Requests.Reading()).Count);

    [Fact]
    public async Task A_statement_whose_end_was_not_read_may_be_a_write()
    {
        var sql = $"WITH note AS (SELECT '{new string('x', 70_000)}') DELETE FROM accounts";

        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync(sql));

        Assert.Throws<RequestAssertionException>(() => sent.AssertAtMost(0, Requests.Writing()));
    }

    [Fact]
    public async Task A_name_with_a_schema_is_refused_where_it_would_miss_a_statement()
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync(Order));

        Assert.Throws<ArgumentException>(() => sent.AssertAtMost(0, Requests.Writing("shop.orders")));
        Assert.Single(sent.Where(Requests.Writing("public.orders")));
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(1, 2)]
    public async Task A_recording_beyond_its_limit_cannot_be_used(int requests, int statements)
    {
        var sql = string.Join(';', Enumerable.Repeat(Order, statements));

        var sent = await database.RecordRequestsAsync(
            () => Task.WhenAll(Enumerable.Range(0, requests).Select(_ => database.ExecuteAsync(sql))), new() { MaxCount = 1 });

        Assert.Contains("MaxCount", Assert.Throws<InvalidOperationException>(() => sent.Count).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exception_of_the_action_is_passed_on() =>
        await Assert.ThrowsAsync<PostgresException>(() => database.RecordRequestsAsync(() => database.ExecuteAsync("SELECT 1 / 0")));

    [Fact]
    public async Task A_point_lists_the_statements_that_have_hit_it_and_runs_its_predicate_on_one_thread()
    {
        var threads = new HashSet<Thread>();
        var selection = Requests.Matching(statement =>
        {
            threads.Add(Thread.CurrentThread);
            return statement.Source == Payment;
        });
        var point = await database.FailurePoints.SetAsync(selection, PostgresErrors.Deadlock.Times(2));

        for (var attempt = 0; attempt < 3; attempt++)
        {
            await ObserveAsync(() => database.ExecuteAsync($"{Order}; {Payment}; {Order}"));
        }

        Assert.Equal(
            Enumerable.Range(1, 2).Select(number => $"postgres (transaction {number}): INSERT INTO payments VALUES (?) [error 40P01]"),
            point.GetHitRequests().Select(entry => entry.ToString()));
        Assert.Single(threads);
    }

    [Fact]
    public async Task A_request_whose_connection_breaks_has_no_response()
    {
        await database.FailurePoints.SetAsync(Requests.Writing(), Fail.Disconnect);

        var sent = await database.RecordRequestsAsync(() => ObserveAsync(() => database.ExecuteAsync(Order)));

        Assert.Equal("postgres: INSERT INTO orders VALUES (?) [no response]", sent.ToString());
    }
}

/// <summary>The recordings of a test that has its servers to itself.</summary>
[Needs("pgbouncer")]
[ExclusiveAccess]
[Collection(nameof(ObservedBank))]
public sealed class ServerRecordingTests(ObservedBank bank, TestDatabase database)
{
    [Fact]
    public async Task A_recording_agrees_with_the_statement_log()
    {
        const string Last = "SELECT 'the end'";
        var logged = new ConcurrentQueue<string>();
        var hasEnded = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var connection = await OpenAsync($"{database.ConnectionString};Max Auto Prepare=5;Pooling=false");
        await using var prepared = new NpgsqlCommand("SELECT balance FROM accounts WHERE id = $1", connection);
        prepared.Parameters.AddWithValue(1);
        await prepared.PrepareAsync();
        await RunAsync(connection, "SET log_min_messages = warning; SET log_statement = 'all'");
        using var subscription = bank.Server.Instance.Log.Subscribe(line =>
        {
            if (Regex.Match(line.Text, "LOG:  (?:statement|execute [^:]+): (.*)").Groups[1] is { Success: true, Value: var sql })
            {
                logged.Enqueue(sql);
                if (sql == Last)
                {
                    hasEnded.SetResult();
                }
            }
        });

        var sent = await bank.Server.RecordRequestsAsync(async () =>
        {
            for (var round = 0; round < 8; round++)
            {
                await using var transaction = await connection.BeginTransactionAsync();
                await prepared.ExecuteScalarAsync();
                await using var batch = new NpgsqlBatch(connection) { BatchCommands = { new(Order), new(Payment), new("TABLE orders") } };
                await batch.ExecuteNonQueryAsync();
                await (round % 2 == 0 ? transaction.CommitAsync() : transaction.RollbackAsync());
            }

            await ObserveAsync(() => RunAsync(connection, $"INSERT INTO accounts VALUES (1); {Order}"));
            await RunAsync(connection, Last);
        });

        await hasEnded.Task.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(50, logged.Count);
        Assert.Equal(logged, sent.Where(entry => !entry.WasSkipped).Select(entry => entry.Statement.Source));
    }

    [Fact]
    public async Task A_statement_through_a_pooler_counts_once()
    {
        Assert.Single(await database.RecordRequestsAsync(OrderAsync));
        Assert.Single(await bank.RecordRequestsAsync(OrderAsync));

        async Task OrderAsync()
        {
            await using var connection = await OpenAsync(database.PooledConnectionString);
            await RunAsync(connection, Order);
        }
    }

    [Fact]
    public async Task The_requests_of_the_library_are_left_out()
    {
        var sent = await bank.RecordRequestsAsync(async () =>
        {
            await using var other = await bank.CreateDatabaseAsync();
            await bank.WaitUntilIdleAsync();
        });

        Assert.Equal("No requests.", sent.ToString());
    }

    [Fact]
    public async Task A_connection_that_cannot_be_read_makes_the_recording_fail()
    {
        var sent = await database.RecordRequestsAsync(async () =>
        {
            using var client = new TcpClient();
            await client.ConnectAsync(database.Host, database.Port);
            await client.GetStream().WriteAsync(new byte[] { 0x16, 3, 1, 0, 0 });
            await Record.ExceptionAsync(() => client.GetStream().CopyToAsync(Stream.Null));
        });

        var failure = Assert.Throws<InvalidOperationException>(() => sent.AssertAtMost(0));
        Assert.Contains("because it uses TLS. Add SSL Mode=Disable", failure.Message, StringComparison.Ordinal);
    }
}
