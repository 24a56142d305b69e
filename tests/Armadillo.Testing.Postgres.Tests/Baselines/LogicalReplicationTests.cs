using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;
using Npgsql.Replication;
using Npgsql.Replication.TestDecoding;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

[Slow]
public sealed class LogicalReplicationTests : ServerTestBase
{
    private const string Table = "\"my $$ shop\".\"out%box\"";

    private const string Schema = $"""
        CREATE SCHEMA "my $$ shop";
        CREATE TABLE {Table} (id int PRIMARY KEY, r text, o json, source regclass DEFAULT 'pg_class', at timestamptz DEFAULT now());
        INSERT INTO {Table} SELECT id, repeat('x', id * id % 997) FROM generate_series(60, 1, -1) id;
        CREATE PUBLICATION events FOR ALL TABLES;
        SELECT pg_create_logical_replication_slot('relay', 'test_decoding');
        """;

    private const string Keyless = "CREATE TABLE t (n) AS VALUES (1), (2), (1); ALTER TABLE t REPLICA IDENTITY FULL";

    private static readonly PostgresSpec _spec = new() { Settings = new Dictionary<string, string> { ["wal_level"] = "logical" } };

    public LogicalReplicationTests() => ResourceOwner.ForSetUp().Enter();

    [Fact]
    public Task A_consumer_sees_only_touched_rows_an_unused_slot_none_and_the_table_keeps_its_order() =>
        AssertOnlyTouchedRowsAsync(_spec);

    [Fact]
    [Needs("newest-postgres")]
    [MatrixOnly(nameof(A_consumer_sees_only_touched_rows_an_unused_slot_none_and_the_table_keeps_its_order))]
    public Task The_same_holds_on_the_newest_server() =>
        AssertOnlyTouchedRowsAsync(_spec with { Executable = Prerequisites.NewestPostgresServer });

    [Fact]
    public async Task A_test_database_loses_its_slot_even_while_a_consumer_holds_it()
    {
        await using var server = await StartAsync(_spec with { Migrations = [SqlMigration.FromSql(Schema)] });
        var database = await server.CreateDatabaseAsync();
        await using var consumer = new LogicalReplicationConnection(database.ConnectionString);
        await consumer.Open();
        var slot = await consumer.CreateTestDecodingReplicationSlot("left");
        await database.ExecuteAsync($"DELETE FROM {Table} WHERE id = 1");
        var hasMessage = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var reading = Record.ExceptionAsync(async () =>
        {
            await foreach (var _ in consumer.StartReplication(slot, CancellationToken.None))
            {
                hasMessage.TrySetResult();
            }
        });
        await Task.WhenAny(hasMessage.Task, reading);

        await database.DisposeAsync();

        var slots = "SELECT string_agg(slot_name, ' ') FROM pg_replication_slots";
        Assert.Equal("relay", await server.Queue.MainDatabase.ExecuteScalarAsync<string>(slots));
        Assert.NotNull(await reading);
        Assert.True(Kits.KitServerExtensions.HasUncopiedData(server.Instance));
    }

    [Fact]
    public async Task An_existing_server_loses_the_slot_of_a_test_at_the_reset_and_that_of_the_baseline_at_the_end()
    {
        const string Slots = "SELECT coalesce(string_agg(slot_name, ' '), '') FROM pg_replication_slots";
        await using var foreign = await StartAsync(_spec);
        var fixture = new PostgresFixture { InitialSpec = new() { ExistingServer = foreign.SuperuserConnectionString, Superuser = true } };
        await using var disposesFixture = fixture;
        await fixture.StartAsync();
        await CreateSlotAsync("relay");
        await fixture.CaptureBaselineAsync();

        await CreateSlotAsync("left");
        await fixture.ResetAsync();
        Assert.Equal("relay", await ChosenNamesTests.QueryAsync(foreign.SuperuserConnectionString, Slots));

        await using var consumer = new LogicalReplicationConnection(fixture.ConnectionString);
        await consumer.Open();
        await ChosenNamesTests.QueryAsync(fixture.ConnectionString, "CREATE TABLE notes AS SELECT 1 AS id");
        var messages = consumer.StartReplication(new TestDecodingReplicationSlot("relay"), default).GetAsyncEnumerator();
        Assert.True(await messages.MoveNextAsync());
        await fixture.DisposeAsync();

        await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            await using (messages)
            {
                while (await messages.MoveNextAsync())
                {
                    // Until the server has ended the connection.
                }
            }
        });
        Assert.Equal("", await ChosenNamesTests.QueryAsync(foreign.SuperuserConnectionString, Slots));

        Task CreateSlotAsync(string name) => ChosenNamesTests.QueryAsync(
            fixture.ConnectionString, $"SELECT pg_create_logical_replication_slot('{name}', 'test_decoding')::text");
    }

    private static async Task AssertOnlyTouchedRowsAsync(PostgresSpec spec)
    {
        await using var tests = new TestSeries<SpecFixture>(() => new SpecFixture(spec, $"{Schema} {Keyless}"));
        (string Sql, string Changes)[] rounds =
        [
            ($"INSERT INTO {Table} VALUES (99)", "INSERT 99, DELETE 99"),
            ($"UPDATE {Table} SET r = '' WHERE id = 30", "UPDATE 30, DELETE 30, INSERT 30"),
            ($"UPDATE {Table} SET r = r WHERE id = 59", "UPDATE 59"),
            ($"DELETE FROM {Table} WHERE id = 60", "DELETE 60, INSERT 60"),
        ];
        const string Order = $"SELECT string_agg(id::text, ' ') FROM {Table}";
        var order = "";
        await tests.RunAsync(async () => order = await tests.Fixture.QueryAsync(Order));

        // A temporary slot belongs to its session, so the reset takes it for one that has a consumer.
        await using var consumer = new NpgsqlConnection($"{tests.Fixture.ConnectionString};Pooling=false");
        await consumer.OpenAsync();
        const string Hold = "SELECT pg_create_logical_replication_slot('held', 'test_decoding', true)::text";
        await RunningApplicationTests.Shop.RunAsync(consumer, Hold);
        foreach (var (sql, changes) in rounds)
        {
            Assert.DoesNotContain("restored", await tests.RunAsync(() => tests.Fixture.QueryAsync(sql)), StringComparison.Ordinal);
            await tests.RunAsync(async () =>
            {
                Assert.Equal(changes, await ReadChangesAsync("held"));
                Assert.Equal("", await ReadChangesAsync("relay"));
                Assert.Equal(order, await tests.Fixture.QueryAsync(Order));
            });
        }

        // Equal rows keep their order too.
        await tests.RunAsync(() => tests.Fixture.QueryAsync("DELETE FROM t WHERE n = 2"));
        await tests.RunAsync(async () => Assert.Equal("{1,2,1}", await tests.Fixture.QueryAsync("SELECT ARRAY(TABLE t)::text")));

        Task<string> ReadChangesAsync(string slot) => RunningApplicationTests.Shop.RunAsync(consumer, $"""
            SELECT string_agg(array_to_string(regexp_match(data, ': (\w+): id.integer.:(\d+)'), ' '), ', ')
            FROM pg_logical_slot_get_changes('{slot}', NULL, NULL)
            """);
    }
}
