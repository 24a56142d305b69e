using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Postgres.Wire;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Races;
using Npgsql;

namespace Armadillo.Testing.Sweeps.Tests.Races;

/// <summary>Reaches the kit's server as a server without a kit, whose protocol is unknown.</summary>
[Needs("postgres")]
[Collection(nameof(Ledger))]
public sealed class TurnTests(Ledger system)
{
    /// <summary>The server without a kit is the database of that fixture under another name.</summary>
    private static readonly RaceOptions _races = new() { Ignore = ["writes to Ledger"] };

    private static readonly RaceOptions _options = _races with { MaxOrders = 5, FreeRuns = 1 };
    private static readonly SweepOptions _failures = new() { Ignore = _races.Ignore, RecoveryTimeout = TimeSpan.Zero };

    private string DirectConnectionString => system["db"].Plan.DirectAccess["connectionString"];

    [Fact]
    public async Task A_lost_update_is_found_by_turns_and_replayed_and_a_wait_for_a_lock_lets_the_other_go_on()
    {
        await using var module = await StartAsync(DescribeDatabase(DirectConnectionString));
        await using var source = NpgsqlDataSource.Create(module["db"].Access["connectionString"]);

        var failure = await Assert.ThrowsAsync<SweepException>(() => module.SweepRacesAsync(_ => DepositAsync(source, ""), _races));
        var replayed = await Assert.ThrowsAsync<SweepException>(
            () => module.SweepRacesAsync(_ => DepositAsync(source, ""), _races with { Only = failure.Message.Split('"')[^2] }));
        var result = await module.SweepRacesAsync(_ => DepositAsync(source, "FOR UPDATE"), _options);

        Assert.Matches(@"(?s)unreadable bytes.*balance=110.*Its steps have no text.*set the server's Protocol", failure.Message);
        Assert.Equal(failure.Message.Split('"')[^2], replayed.Message.Split('"')[^2]);
        Assert.InRange(result.Orders.Count, 3, 5);
        Assert.Matches(@"(?s)Decided by a timer:.*waiting for a lock.*Its steps have no text", result.ToString());
    }

    [Fact]
    public async Task A_client_without_a_pool_is_ordered_with_its_logins()
    {
        await using var module = await StartAsync(DescribeDatabase(DirectConnectionString));
        await using var source = NpgsqlDataSource.Create($"{module["db"].Access["connectionString"]};Pooling=false");

        var failure = await Assert.ThrowsAsync<SweepException>(
            () => module.SweepRacesAsync(_ => DepositAsync(source, ""), _races with { FreeRuns = 0 }));

        Assert.Contains("with 1 preemption", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData(";Pooling=false")]
    public async Task A_lost_response_reaches_the_commit_whether_or_not_the_connection_is_new(string pooling)
    {
        await using var module = await StartAsync(DescribeDatabase(DirectConnectionString));
        await using var source = NpgsqlDataSource.Create($"{module["db"].Access["connectionString"]}{pooling}");
        var runCount = 0;

        var failure = await Assert.ThrowsAsync<SweepException>(
            () => module.SweepLostResponsesAsync(_ => RetryAsync(), _failures));

        Assert.Contains("balance=120", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("not reached", failure.Message, StringComparison.Ordinal);
        Assert.Single(failure.BrokenPoints);

        async Task RetryAsync()
        {
            // Another test may empty the pools at any time, and the size of a statement changes with its values.
            if (++runCount % 4 == 0)
            {
                source.Clear();
            }

            try
            {
                await DepositAsync(source, $"-- {new string('x', runCount)}");
            }
            catch (NpgsqlException)
            {
                await DepositAsync(source, "");
            }
        }
    }

    [Fact]
    public async Task A_crash_comes_between_two_statements_although_each_new_process_logs_in()
    {
        var database = DescribeDatabase(DirectConnectionString, reset: "TRUNCATE orders, lines");
        await using var module = new Module(database, Schema.Application("web"));
        await module.StartAsync();
        using var client = new HttpClient { BaseAddress = new Uri(module["web"].Access["url"]) };

        var failure = await Assert.ThrowsAsync<SweepException>(() => module.SweepAsync(
            module["web"],
            token => client.PostAsync("/two-inserts", token),
            _ => ExecuteAsync("SELECT 1 / (1 - (SELECT count(*) FROM orders) + (SELECT count(*) FROM lines))"),
            _failures));

        Assert.Equal(["after request to db"], failure.BrokenPoints);
        Assert.Contains("at 1 of 3 points", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("not reached", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Writes_to_a_server_without_a_reset_fail_the_sweep()
    {
        var server = new StartedServer("127.0.0.1", system["db"].Endpoint!.Port)
        {
            Values = new Dictionary<string, string> { ["connectionString"] = DirectConnectionString },
        };
        await using var module = await StartAsync(new CallbackServerSpec("db", _ => Task.FromResult(server)));
        await using var source = NpgsqlDataSource.Create(module["db"].Access["connectionString"]);

        var failure = await Assert.ThrowsAsync<SweepException>(() => module.SweepRacesAsync(
            _ => DepositAsync(source, ""), _ => DepositAsync(source, ""), _ => Task.CompletedTask, _races with { Only = "A first" }));

        Assert.Matches("the data of db, which has no Reset callback.*Reset = _ => Task.CompletedTask", failure.Message);
    }

    [Fact]
    public async Task A_server_that_does_not_respond_gets_free_runs_and_the_summary_says_so()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var server = new StartedServer("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port) { Reset = _ => Task.CompletedTask };
        await using var module = await StartAsync(new CallbackServerSpec("sink", _ => Task.FromResult(server)));
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(module["sink"].Address));
        using var accepted = await listener.AcceptTcpClientAsync();

        var result = await module.SweepRacesAsync(SendAsync, SendAsync, _ => Task.CompletedTask, _options);

        Assert.Matches("(?s)1 free run.*Not covered:.*the order of the turns to sink, because it does not respond", result.ToString());

        async Task SendAsync(CancellationToken token)
        {
            await client.GetStream().WriteAsync(new byte[1], token);
            await accepted.GetStream().ReadExactlyAsync(new byte[1], token);
        }
    }

    [Fact]
    public void A_turn_whose_response_the_action_does_not_await_is_given_up()
    {
        var knowledge = new RaceKnowledge(new SweepTiming(), new Housekeeping(), actionCount: 1);
        var scheduler = new RaceScheduler(knowledge, RacePlan.StartWith("A"));
        var turn = new WireRequest(1, 1, new RequestPattern("sink", "request", "request"), RequestKind.Write) { IsTurn = true };
        SweepEvent[] events = [new SweepEvent.RunStarted(), new SweepEvent.RequestArrived(turn), new SweepEvent.ActionEnded(0)];

        var commands = events.SelectMany(scheduler.Handle).ToList();
        for (var now = TimeSpan.Zero; !commands.Contains(new SweepCommand.Finish());)
        {
            var timer = commands.OfType<SweepCommand.SetTimer>().Last();
            now += timer.Delay;
            commands = [.. scheduler.Handle(new SweepEvent.TimerElapsed(timer.Number) { At = now })];
        }

        Assert.False(scheduler.HasDiverged);
        Assert.Equal(["sink"], knowledge.OneWayServers);
    }

    [Theory]
    [InlineData("", ";SSL Mode=Disable")]
    [InlineData(";sslmode=Prefer", "")]
    public async Task A_known_protocol_is_kept_readable_unless_the_connection_string_has_chosen(string choice, string added)
    {
        var undecided = $"Host=127.0.0.1;Port={system["db"].Endpoint!.Port}{choice}";
        await using var module = await StartAsync(DescribeDatabase(undecided) with { Protocol = new PostgresProtocol() });

        Assert.EndsWith($"{module["db"].ClientEndpoint!.Port}{choice}{added}", module["db"].Access["connectionString"]);
    }

    [Fact]
    public async Task A_connection_factory_reads_odd_names_sequences_and_foreign_keys_and_reports_what_it_cannot()
    {
        await ExecuteAsync("""
            CREATE SCHEMA "a ""b";
            CREATE TABLE "a ""b"."t""; @x" ("the id" int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, at timestamp, tags text[], n numeric);
            CREATE TABLE child (id serial, parent int REFERENCES "a ""b"."t""; @x");
            INSERT INTO "a ""b"."t""; @x" (at, tags, n) VALUES ('2020-01-02', '{x}', 1e100)
            """);
        var records = new RecordSet(wanted: null);

        await new DbConnectionRecords(() => new NpgsqlConnection(DirectConnectionString)).ReadAsync(records, CancellationToken.None);

        var (parent, child) = (records.Tables["a \"b.t\"; @x"], records.Tables["public.child"]);
        Assert.Equal("""{"the id":"1","at":"2020-01-02T00:00:00.0000000","tags":["x"]}""", Assert.Single(parent.Records));
        Assert.Equal(("the id", "id", parent.QualifiedName), (parent.SequenceField, child.SequenceField, child.References["parent"]));
        Assert.StartsWith("the values of t\"; @x.n that the driver cannot read", Assert.Single(records.Gaps));
        Assert.DoesNotContain(records.Tables.Keys, name => name.StartsWith("pg_catalog", StringComparison.Ordinal));
    }

    [Fact]
    public void A_statement_that_is_flushed_instead_of_synchronized_is_a_step()
    {
        var reader = new PostgresProtocol().CreateReader();
        ReadOnlySpan<byte> data = "\0\0\0\u0008\0\u0003\0\0P\0\0\0\u0010\0SELECT 1\0\0\0B\0\0\0\u000c\0\0\0\0\0\0\0\0"u8
            + "H\0\0\0\u0004E\0\0\0\u0009\0\0\0\0\0H\0\0\0\u0004"u8;

        ProtocolRequest?[] requests = [reader.ReadRequest(ref data), reader.ReadRequest(ref data), reader.ReadRequest(ref data)];

        Assert.Equal([RequestKind.Session, RequestKind.Session, RequestKind.Write], requests.Select(request => request!.Kind));
        Assert.Equal(("SELECT 1", false), (requests[2]!.Text, requests[2]!.MayHaveEffect));
    }

    private static async Task<Module> StartAsync(CallbackServerSpec server)
    {
        var module = new Module(server);
        await module.StartAsync();
        return module;
    }

    private static async Task DepositAsync(NpgsqlDataSource source, string locking)
    {
        await using var connection = await source.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using var read = new NpgsqlCommand($"SELECT balance FROM accounts WHERE id = 1 {locking}", connection);
        await using var write = new NpgsqlCommand("UPDATE accounts SET balance = $1 WHERE id = 1", connection);
        write.Parameters.AddWithValue((int)(await read.ExecuteScalarAsync())! + 10);
        await write.ExecuteNonQueryAsync();
        await transaction.CommitAsync();
    }

    private CallbackServerSpec DescribeDatabase(string connectionString, string reset = "UPDATE accounts SET balance = 100")
    {
        var server = new StartedServer("127.0.0.1", system["db"].Endpoint!.Port)
        {
            Values = new Dictionary<string, string> { ["connectionString"] = connectionString },
            Reset = _ => ExecuteAsync(reset),
        };
        return new CallbackServerSpec("db", _ => Task.FromResult(server))
        {
            CreateConnection = values => new NpgsqlConnection(values["connectionString"]),
        };
    }

    private async Task ExecuteAsync(string sql)
    {
        await using var connection = new NpgsqlConnection(DirectConnectionString);
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync();
    }

    [ObserveConnections]
    private sealed class Module(params ITopologySpec[] servers) : SystemFixture(servers);
}
