using System.Net;
using Armadillo.Testing.Postgres;
using Npgsql;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>What controls show only on real servers.</summary>
[Slow]
[Collection(nameof(Bookings))]
public sealed class ControlRunTests(Bookings system, TestDatabase database)
{
    private static readonly RaceOptions _races = new() { FreeRuns = 0 };
    private static readonly SweepOptions _failures = new() { RecoveryTimeout = TimeSpan.Zero };

    [Fact]
    public async Task A_double_booking_is_found_although_the_seats_have_the_numbers_of_the_new_keys()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(
            () => system.SweepRacesAsync(_ => BookAsync("ann"), _ => BookAsync("bob"), _races));

        Assert.Matches(@"but found +written to bookings \(id=\*1, guest=\w+, seat_id=1\)", failure.Message);

        async Task BookAsync(string guest)
        {
            var seat = await database.ExecuteScalarAsync<int>("SELECT coalesce(max(seat_id), 0) + 1 FROM bookings");
            await database.ExecuteAsync("INSERT INTO bookings (guest, seat_id) VALUES ($1, $2)", [guest, seat]);
        }
    }

    [Fact]
    public async Task A_new_key_is_recognized_without_a_foreign_key_and_the_reset_sets_its_sequence_back()
    {
        var result = await system.Arrange(_ => Task.FromResult("ann"))
            .SweepRacesAsync(BookAsync, (_, token) => BookAsync("bob", token), _races);
        await system.ResetAsync();

        Assert.Equal(["bookings.id", "charges.key", "response.value"], result.Summary.Masked);
        Assert.Equal((SweepTolerances.None, 0), (result.Summary.Tolerances, result.Summary.NotCovered.Count));
        Assert.Equal(1, await BookAsync("ann", CancellationToken.None));

        async Task<int> BookAsync(string guest, CancellationToken token)
        {
            var id = await database.ExecuteScalarAsync<int>(
                $"INSERT INTO bookings (guest) VALUES ('{guest}') RETURNING id", cancellationToken: token);
            await database.ExecuteAsync($"INSERT INTO charges VALUES ('{guest} for booking {id}')", cancellationToken: token);
            return id;
        }
    }

    [Fact]
    public async Task An_action_that_assumes_the_new_id_1_is_swept_with_its_sequence_in_place()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(
            async token =>
            {
                await database.ExecuteAsync("INSERT INTO bookings (seat_id) VALUES (0)", cancellationToken: token);
                var seat = await database.ExecuteScalarAsync<int>(
                    "SELECT coalesce(min(seat_id), 0) FROM bookings WHERE id = 1", cancellationToken: token);
                await database.ExecuteAsync("UPDATE bookings SET seat_id = $1 WHERE id = 1", [seat + 10], token);
            },
            _races));

        Assert.Contains("seat_id=10", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_response_that_first_varies_late_is_explained_although_the_other_order_has_the_same_data()
    {
        var token = "first";
        var options = _races with
        {
            Output = line => token = line.Contains("order 1", StringComparison.Ordinal) ? "second" : token,
            Invariant = _ => Task.CompletedTask,
        };

        var result = await system.SweepRacesAsync(
            cancellation => database.ExecuteAsync("DELETE FROM accounts WHERE id = 1", cancellationToken: cancellation),
            LogInAsync,
            options);

        Assert.Equal(SweepTolerances.None, result.Summary.Tolerances);

        async Task<HttpResponseMessage> LogInAsync(CancellationToken cancellation)
        {
            var count = await database.CountAsync("accounts WHERE id = 1");
            return new HttpResponseMessage(count == 1 ? HttpStatusCode.OK : HttpStatusCode.BadRequest)
            {
                Content = new StringContent(count == 1 ? token : "unknown"),
            };
        }
    }

    [Fact]
    public async Task A_value_that_first_varies_in_a_disturbed_run_is_explained_by_a_further_control()
    {
        var clock = "Mon, 28 Dec 2026 23:40:02 GMT";
        var options = _races with
        {
            Output = line => clock = line.Contains("order 3", StringComparison.Ordinal) ? "Mon, 28 Dec 2026 23:40:03 GMT" : clock,
        };

        var result = await system.SweepRacesAsync(
            async token =>
            {
                await database.ExecuteAsync("INSERT INTO bookings (guest) VALUES ($1)", [clock], token);
                await database.CountAsync("bookings");
            },
            options);

        Assert.Contains("bookings.guest", result.Summary.Masked);
        Assert.Equal(["bookings"], result.Summary.WrittenAgain);
    }

    [Fact]
    public async Task A_first_run_that_differs_from_the_later_ones_is_refused()
    {
        var hasFolder = false;

        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(async token =>
        {
            await database.ExecuteAsync("INSERT INTO orders DEFAULT VALUES", cancellationToken: token);
            return Interlocked.Exchange(ref hasFolder, true) ? HttpStatusCode.InternalServerError : HttpStatusCode.Created;
        }));

        Assert.Matches("the first undisturbed run got 201 and 500, and a later one 500 and 500.* may remember", failure.Message);
    }

    [Fact]
    public async Task The_search_goes_on_after_a_wrong_response_and_reports_the_wrong_data()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(
            async token =>
            {
                var before = await database.CountAsync("orders");
                await database.ExecuteAsync("INSERT INTO orders DEFAULT VALUES", cancellationToken: token);
                var balance = await database.ExecuteScalarAsync<int>(SweptProgram.Store.ReadBalance, cancellationToken: token);
                await database.ExecuteAsync("UPDATE accounts SET balance = $1 WHERE id = 1", [balance + 10], token);
                return new { before };
            },
            _races));

        Assert.Equal(SweepFindings.WrongData, failure.Findings);
    }

    [Fact]
    public async Task The_message_shows_the_retry_that_has_met_its_own_first_attempt()
    {
        const string Claim = "UPDATE accounts SET balance = 0 WHERE id = 1 AND balance > 0";

        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepLostResponsesAsync(
            async token =>
            {
                await using var command = database.DataSource.CreateCommand(Claim);
                try
                {
                    return new { claimed = await command.ExecuteNonQueryAsync(token) };
                }
                catch (NpgsqlException)
                {
                    return new { claimed = await command.ExecuteNonQueryAsync(token) };
                }
            },
            _failures));

        Assert.Equal(SweepFindings.WrongResponse, failure.Findings);
        Assert.Matches(@"(?s)loses its connection.*UPDATE accounts +\[0 rows\].*Ignore = \[""response.claimed""\]", failure.Message);
    }

    [Fact]
    public async Task A_control_that_has_run_the_job_of_the_failure_before_it_does_not_excuse_a_double_credit()
    {
        var waitingJobs = 0;

        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepLostResponsesAsync(
            async token =>
            {
                await using var credit = database.DataSource.CreateCommand("UPDATE accounts SET balance = balance + 10 WHERE id = 1");
                await database.ExecuteAsync("INSERT INTO orders DEFAULT VALUES", cancellationToken: token);
                for (; waitingJobs > 0; waitingJobs--)
                {
                    await credit.ExecuteNonQueryAsync(token);
                }

                try
                {
                    await credit.ExecuteNonQueryAsync(token);
                }
                catch (NpgsqlException)
                {
                    waitingJobs++;
                    await credit.ExecuteNonQueryAsync(token);
                }
            },
            _failures with { Only = "after UPDATE accounts" }));

        Assert.Matches(@"expected +written to accounts .*balance=110.*\s+but found +written to accounts .*balance=120", failure.Message);
    }

    [Fact]
    public async Task A_statement_that_is_repeated_on_a_new_connection_stores_half_of_its_transaction()
    {
        var connectionString = $"{system["db"].Access["connectionString"]};Pooling=false";
        string[] transfer =
            ["BEGIN", "UPDATE accounts SET balance = 90 WHERE id = 1", "UPDATE accounts SET balance = 110 WHERE id = 2", "COMMIT"];

        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepLostResponsesAsync(
            async token =>
            {
                await using var connection = new NpgsqlConnection(connectionString);
                await connection.OpenAsync(token);
                foreach (var sql in transfer)
                {
                    await using var command = new NpgsqlCommand(sql, connection);
                    if (await Record.ExceptionAsync(() => command.ExecuteNonQueryAsync(token)) is not null)
                    {
                        await connection.OpenAsync(token);
                        await command.ExecuteNonQueryAsync(token);
                    }
                }
            },
            _failures));

        Assert.Equal(["during UPDATE accounts #2", "without COMMIT (UPDATE accounts)"], failure.BrokenPoints);
    }

    [Fact]
    public async Task A_sweep_ends_although_each_run_fills_a_table_with_a_new_name()
    {
        const string Create = """
            DO $$ DECLARE name text := 'tenant_' || md5(random()::text);
            BEGIN EXECUTE format('CREATE TABLE %I (id serial); INSERT INTO %I DEFAULT VALUES', name, name); END $$
            """;

        var failure = await Assert.ThrowsAsync<SweepException>(
            () => system.SweepLostResponsesAsync(token => database.ExecuteAsync(Create, cancellationToken: token), _failures));

        Assert.StartsWith("The sweep needs an invariant", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("UPDATE heartbeats SET at = now()")]
    [InlineData("CALL beat()")]
    public async Task A_written_table_that_the_reset_leaves_alone_fails_the_sweep_until_Ignore_names_it(string write)
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(OrderAsync, _races));
        var result = await system.SweepRacesAsync(OrderAsync, _races with { Ignore = ["heartbeats"] });

        Assert.Matches("""which ExcludeFromReset names.*\n.*Ignore = \["heartbeats"]$""", failure.Message);
        Assert.Contains("the data of heartbeats on db, which ExcludeFromReset names", result.Summary.NotCovered);

        Task OrderAsync(CancellationToken token) =>
            database.ExecuteAsync($"INSERT INTO orders DEFAULT VALUES; {write}", cancellationToken: token);
    }
}

/// <summary>What controls show about an application that runs as a process.</summary>
[Slow]
public sealed class ApplicationControlTests(StartingShop shop) : IClassFixture<StartingShop>
{
    private static readonly SweepOptions _options = new() { RecoveryTimeout = TimeSpan.Zero };

    [Fact]
    public async Task What_the_application_writes_at_its_start_is_not_the_work_of_the_action()
    {
        var options = _options with { Invariant = _ => Task.CompletedTask };

        var points = await shop.SweepAsync(shop["web"], token => Post("/process-id", token), options);

        Assert.Equal(SweepTolerances.WorkAtStartup, points.Tolerances);
        Assert.Contains("bookings.seat_id", points.Masked);
    }

    [Fact]
    public async Task An_application_that_exits_after_a_lost_response_is_a_finding_with_its_point()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(
            () => shop.SweepLostResponsesAsync(token => Post("/fragile", token), _options, shop["web"]));

        Assert.StartsWith("The application exits after a lost response to web at 1 of 1 point.", failure.Message, StringComparison.Ordinal);
        Assert.Contains("Replay: new SweepOptions { Only = \"after INSERT orders\" }", failure.Message, StringComparison.Ordinal);
        Assert.Contains("✖ web loses its connection to db", failure.Message, StringComparison.Ordinal);
        Assert.Equal(InstanceState.Running, shop["web"].State);
    }

    [Fact]
    public async Task Work_that_comes_after_the_system_has_looked_idle_is_no_finding_and_asks_for_a_longer_quiet_period()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(
            () => shop.SweepLostResponsesAsync(token => Post("/late", token), _options, shop["web"]));

        Assert.Equal(SweepFindings.None, failure.Findings);
        Assert.Matches("lines.*Tests:QuietPeriod", failure.Message);
    }

    private Task<HttpResponseMessage> Post(string path, CancellationToken token) =>
        shop["web"].HttpClient.PostAsync(path, new StringContent(""), token);
}
