using System.Data.Common;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using MySqlConnector;
using Npgsql;

namespace Armadillo.Testing.Sweeps.Tests.CallSites;

/// <summary>What holds for each SQL driver. Each test has a new data source, so its first statement opens a connection.</summary>
public abstract class SqlLineTests : IDisposable
{
    protected const string Read = "SELECT balance FROM accounts WHERE id = 1";
    protected const string Write = "UPDATE accounts SET balance = balance + 1 WHERE id = 1";

    private readonly SystemFixture _system;

    protected SqlLineTests(SystemFixture system, Func<string, DbDataSource> createSource) =>
        (_system, Lines, Source) = (system, new SentLines(system), createSource(system["db"].Access["connectionString"]));

    private protected SentLines Lines { get; }

    protected DbDataSource Source { get; }

    public void Dispose()
    {
        Source.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public Task The_same_statement_gets_each_of_its_lines_although_opening_awaits() => Lines.AssertSendersAsync(async () =>
    {
        await using var command = Source.CreateCommand(Read);
        await command.ExecuteScalarAsync(Lines.Here());
        await command.ExecuteScalarAsync(Lines.Here());
        Lines.Here(command).ExecuteScalar();
    });

    [Fact]
    public async Task Statements_that_run_at_once_keep_their_lines()
    {
        var store = new Statements(Source);

        var requests = await Lines.RecordAsync(() => Task.WhenAll(Enumerable.Range(0, 5).Select(_ => store.ReadTwiceAtOnceAsync())));

        Assert.Equal(10, requests.Count);
        Assert.All(requests, request => Assert.Contains($"'{request.Site?.Handler?.Line}'", request.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Code_that_completes_a_task_is_not_the_caller_of_its_continuation()
    {
        var store = new Statements(Source);

        var requests = await Lines.RecordAsync(store.ResumeInlineAsync);

        Assert.Equal(2, requests.Count);
        Assert.NotNull(requests[0].Site?.Handler);
        Assert.NotNull(requests[1].Site);
        Assert.Null(requests[1].Site!.Handler);
    }

    [Fact]
    public async Task A_second_call_of_a_method_does_not_get_the_caller_of_the_first()
    {
        var store = new Statements(Source);

        var requests = await Lines.RecordAsync(store.ReadAgainAfterPauseAsync);

        Assert.NotNull(requests[0].Site?.Handler);
        Assert.Null(requests[1].Site!.Handler);
    }

    [Fact]
    public Task Generated_code_passes_its_line_to_its_caller() => Lines.AssertSendersAsync(async () =>
    {
        await using var command = Source.CreateCommand(Read);
        await GeneratedCode.RunAsync(command, Lines.Here());
    });

    [Fact]
    public Task The_rollback_at_the_end_of_a_using_block_has_no_line() => Lines.AssertSendersAsync(async () =>
    {
        await using var connection = await Source.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using var command = connection.CreateCommand();
        (command.CommandText, command.Transaction) = (Write, transaction);
        await command.ExecuteNonQueryAsync(Lines.Here());
        Lines.Expected.Add(SentLines.Unknown);
    });

    [Fact]
    public async Task The_retry_after_a_lost_response_has_its_own_line()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => _system.SweepLostResponsesAsync(
            async _ =>
            {
                await using var command = Source.CreateCommand(Write);
                try
                {
                    await command.ExecuteNonQueryAsync(Lines.Here());
                }
                catch (DbException)
                {
                    await command.ExecuteNonQueryAsync(Lines.Here());
                }
            },
            new SweepOptions { RecoveryTimeout = TimeSpan.Zero }));

        Assert.Equal(2, Lines.Expected.Distinct().Count());
        Assert.All(Lines.Expected, line => Assert.Contains($"{line}  UPDATE", failure.Message, StringComparison.Ordinal));
    }

    [Fact]
    public Task The_application_sees_no_activity() => Lines.AssertSendersAsync(async () =>
    {
        await using var command = Source.CreateCommand(Read);
        await using (await command.ExecuteReaderAsync(Lines.Here()))
        {
            Assert.Null(Activity.Current);
        }

        Assert.Null(Activity.Current);
    });
}

[Collection(nameof(Maria))]
public sealed class MariaDbLineTests(Maria maria) : SqlLineTests(maria, text => new MySqlDataSource(text))
{
    [Fact]
    public Task A_commit_has_its_line() => Lines.AssertSendersAsync(async () =>
    {
        await using var connection = await Source.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using var command = new MySqlCommand(Write, (MySqlConnection)connection, (MySqlTransaction)transaction);
        await command.ExecuteNonQueryAsync(Lines.Here());
        await transaction.CommitAsync(Lines.Here());
    });

    [Fact]
    public async Task A_command_that_is_never_sent_leaves_its_line_to_no_other()
    {
        var requests = await Lines.RecordAsync(async () =>
        {
            await using var connection = await Source.OpenConnectionAsync();
            await using var transaction = await connection.BeginTransactionAsync();
            await using var command = new MySqlCommand(Write, (MySqlConnection)connection, (MySqlTransaction)transaction);
            await transaction.SaveAsync("start");
            await command.ExecuteNonQueryAsync();
            command.CommandText = "SELECT @unsupported";
            command.Parameters.AddWithValue("@unsupported", new object());
            await Assert.ThrowsAsync<NotSupportedException>(command.ExecuteScalarAsync);

            // The driver does not trace this.
            await transaction.RollbackAsync("start");
        });

        Assert.Contains(requests, request => request.Text.Contains("rollback to", StringComparison.OrdinalIgnoreCase));
        Assert.Equal([Write], requests.Where(request => request.Site is not null).Select(request => request.Text));
    }

    /// <summary>The driver sends the context of an activity to MySQL.</summary>
    [Fact]
    public Task An_activity_exists_only_if_a_listener_of_the_user_asks_for_it() => Lines.AssertSendersAsync(async () =>
    {
        using var root = new Activity("test").Start();
        var (started, sampling) = (0, ActivitySamplingResult.None);
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "MySqlConnector",
            Sample = (ref _) => Activity.Current == root ? sampling : ActivitySamplingResult.None,
            ActivityStarted = activity => started += activity.Parent == root ? 1 : 0,
        };
        ActivitySource.AddActivityListener(listener);
        await using var command = Source.CreateCommand(Read);
        await command.ExecuteScalarAsync(Lines.Here());
        Assert.Equal(0, started);

        sampling = ActivitySamplingResult.AllDataAndRecorded;
        await command.ExecuteScalarAsync(Lines.Here());
        Assert.NotEqual(0, started);
    });
}

[Collection(nameof(QueueStub))]
public sealed class PostgresLineTests(QueueStub system) : SqlLineTests(system, text => NpgsqlDataSource.Create(text))
{
    [Fact]
    public async Task A_race_shows_the_lines_of_both_actions_and_none_of_the_invariant()
    {
        var invariant = "";
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(
            async _ =>
            {
                await using var read = Source.CreateCommand(Read);
                await using var write = Source.CreateCommand($"UPDATE accounts SET balance = {await read.ExecuteScalarAsync(Mark())} + 1");
                await write.ExecuteNonQueryAsync(Mark());
            },
            async _ =>
            {
                await using var read = Source.CreateCommand(Read);
                await using var write = Source.CreateCommand($"UPDATE accounts SET balance = {await read.ExecuteScalarAsync(Mark())} + 1");
                await write.ExecuteNonQueryAsync(Mark());
            },
            async token =>
            {
                await using var read = Source.CreateCommand(Read);
                (invariant, var balance) = (SentLines.Label(), await read.ExecuteScalarAsync(token));
                Assert.Equal(102, balance);
            }));

        Assert.Equal(4, Lines.Expected.Distinct().Count());
        Assert.All(Lines.Expected, line => Assert.Contains(line, failure.Message, StringComparison.Ordinal));
        Assert.DoesNotContain(invariant, failure.Message, StringComparison.Ordinal);

        CancellationToken Mark([CallerLineNumber] int line = 0)
        {
            lock (Lines)
            {
                return Lines.Here(line: line);
            }
        }
    }

    [Fact]
    public Task A_failed_statement_leaves_its_line_to_no_other() => Lines.AssertSendersAsync(async () =>
    {
        await using var connection = await Source.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using var command = new NpgsqlCommand("SELECT 1 / (2 - id) FROM accounts ORDER BY id", (NpgsqlConnection)connection);
        try
        {
            await command.ExecuteNonQueryAsync(Lines.Here());
        }
        catch (PostgresException)
        {
            Lines.Expected.Add(SentLines.Unknown);
            await transaction.RollbackAsync();
        }
    });

    [Fact]
    public Task A_call_to_a_stub_has_its_line() => Lines.AssertSendersAsync(async () =>
    {
        using var client = new HttpClient { BaseAddress = new Uri(system["queue"].Access["url"]) };
        using var first = new HttpRequestMessage(HttpMethod.Post, "/mail?to=1");
        using var second = new HttpRequestMessage(HttpMethod.Post, "/mail");
        (await client.SendAsync(first, Lines.Here())).Dispose();
        client.Send(second, Lines.Here()).Dispose();
    });
}
