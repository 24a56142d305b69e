using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Baselines;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>The reset leaves out the steps that its first round trip shows to be needless, and no others.</summary>
public sealed class ShortResetTests : IClassFixture<SharedSeries<ShortResetTests.Notes>>
{
    private const string Count = "SELECT count(*) FROM notes";
    private const string Insert = "INSERT INTO notes DEFAULT VALUES RETURNING id::bigint";

    private readonly TestSeries<Notes> _tests;

    public ShortResetTests(SharedSeries<Notes> series)
    {
        ResourceOwner.ForSetUp().Enter();
        _tests = series.Tests;
    }

    private Notes Fixture => _tests.Fixture;

    [Fact]
    public Task An_advancing_sequence_keeps_its_file_and_each_of_its_steps_is_noticed() => AssertSequenceStaysAsync(_tests);

    [Fact]
    [Needs("newest-postgres")]
    [MatrixOnly(nameof(An_advancing_sequence_keeps_its_file_and_each_of_its_steps_is_noticed))]
    public async Task The_same_holds_on_the_newest_server()
    {
        await using var tests = new TestSeries<NewestNotes>(() => new NewestNotes());
        await AssertSequenceStaysAsync(tests);
    }

    [Fact]
    public async Task A_commit_that_is_not_flushed_is_undone()
    {
        await RunFastAsync(() => Fixture.RunAsync($"SET synchronous_commit = off; {Insert}"));

        Assert.Equal(0, await Fixture.RunAsync(Count));
    }

    [Fact]
    public async Task A_commit_for_which_the_reset_has_waited_is_undone()
    {
        var late = Task.CompletedTask;

        await RunFastAsync(async () =>
        {
            await Fixture.RunHeldAsync($"BEGIN; {Insert}");

            // The delay is the input: the commit comes while the reset waits for it.
            late = Fixture.RunHeldAsync("SELECT 0 FROM pg_sleep(0.1); COMMIT");
        });

        await late;
        Assert.Equal(0, await Fixture.RunAsync(Count));
    }

    [Fact]
    public async Task A_transaction_that_has_read_the_sequence_does_not_hold_up_the_reset()
    {
        long id = 0;
        await RunFastAsync(async () =>
        {
            await Fixture.RunHeldAsync("BEGIN; SELECT last_value FROM notes_id_seq");
            id = await Fixture.RunAsync(Insert);
        });

        await Fixture.RunHeldAsync("COMMIT; SELECT 0");
        Assert.Equal(0, await Fixture.RunAsync(Count));
        await RunFastAsync(async () => Assert.Equal(id + 1, await Fixture.RunAsync(Insert)));
    }

    [Fact]
    public async Task A_session_forgets_its_cached_values_of_an_advancing_sequence()
    {
        const string Draw = "SELECT nextval('tickets')";
        long first = 0;

        await RunFastAsync(async () => first = await Fixture.RunHeldAsync(Draw));

        await RunFastAsync(async () => Assert.Equal(first + 20, await Fixture.RunHeldAsync(Draw)));
    }

    [Fact]
    public Task An_extension_that_is_installed_but_cannot_be_created_is_named() => _tests.RunAsync(async () =>
    {
        var server = Fixture.Server;
        await using var database = await Fixture.CreateDatabaseAsync();
        await server.Access.ExecuteAsync(database.Name, CancellationToken.None, "DROP SCHEMA public CASCADE");
        await using var client = new SuperuserClient(
            server.Instance, server.Access with { Names = server.Access.Names with { MaintenanceDatabase = database.Name } });

        var reader = await WalReader.StartAsync(client, CancellationToken.None);

        Assert.False(reader.IsAvailable);
        Assert.Contains(
            server.Topology.Events.Events.OfType<Note>(),
            note => note.Text.Contains($"cannot be created in database {database.Name}: no schema", StringComparison.Ordinal));
    });

    private static async Task AssertSequenceStaysAsync<TFixture>(TestSeries<TFixture> tests)
        where TFixture : Notes
    {
        const string File = "SELECT pg_relation_filenode('notes_id_seq')::bigint";
        var (file, id) = (0L, 0L);
        await tests.RunAsync(async () => (file, id) = (await tests.Fixture.RunAsync(File), await tests.Fixture.RunAsync(Insert)));

        // The server logs only every 32nd step by itself. If the reset missed this one, the ID would repeat after the next test.
        await tests.RunAsync(async () => Assert.Equal(id + 1, await tests.Fixture.RunAsync("SELECT nextval('notes_id_seq')")));
        await tests.RunAsync(() => tests.Fixture.RunAsync("SELECT setval('notes_id_seq', 1, false)"));

        await tests.RunAsync(async () => Assert.Equal(id + 2, await tests.Fixture.RunAsync(Insert)));
        Assert.Equal(file, await tests.Fixture.RunAsync(File));
    }

    private async Task RunFastAsync(Func<Task> bodyAsync) =>
        Assert.DoesNotContain("slow reset", await _tests.RunAsync(bodyAsync), StringComparison.Ordinal);

    /// <summary>Its sequences advance, like those of a <c>WebFixture</c>.</summary>
    public class Notes() : UncachedFixture(
        "CREATE TABLE notes (id int GENERATED ALWAYS AS IDENTITY); CREATE SEQUENCE tickets CACHE 20")
    {
        private NpgsqlConnection? _held;

        public async Task<long> RunAsync(string sql)
        {
            await using var connection = new NpgsqlConnection(ConnectionString);
            await connection.OpenAsync();
            return await RunAsync(connection, sql);
        }

        /// <summary>Runs SQL on a connection that stands for an application.</summary>
        public Task<long> RunHeldAsync(string sql) => RunAsync(_held!, sql);

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(static options => options.HasOwnApplication = true);

        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            _held = new NpgsqlConnection($"{ConnectionString};Pooling=false");
            return _held.OpenAsync(cancellationToken);
        }

        private static async Task<long> RunAsync(NpgsqlConnection connection, string sql)
        {
            await using var command = new NpgsqlCommand(sql, connection);
            await using var rows = await command.ExecuteReaderAsync();
            await rows.ReadAsync();
            return rows.GetInt64(0);
        }
    }

    private sealed class NewestNotes : Notes
    {
        protected override PostgresSpec Configure(PostgresSpec spec) => spec with { Executable = Prerequisites.NewestPostgresServer };
    }
}
