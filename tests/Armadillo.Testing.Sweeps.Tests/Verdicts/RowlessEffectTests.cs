using Armadillo.Testing.Postgres;
using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Tests.Readers;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using StackExchange.Redis;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

[Collection(nameof(Stores))]
public sealed class RowlessEffectTests(Stores stores, TestDatabase database)
{
    private const string Code = """
        CREATE TABLE claims (id int PRIMARY KEY, note text);
        CREATE TABLE payouts (claim_id int REFERENCES claims ON DELETE CASCADE);
        CREATE TABLE history (id int);
        CREATE FUNCTION tell() RETURNS text LANGUAGE sql RETURN pg_notify('payouts', '')::text;
        CREATE FUNCTION approve(n int) RETURNS void LANGUAGE plpgsql
            AS 'BEGIN IF n > 0 THEN PERFORM approve(n - 1); ELSE PERFORM tell(); END IF; END';
        CREATE PROCEDURE add_tenant(name text) LANGUAGE plpgsql AS $$ BEGIN EXECUTE format('CREATE SCHEMA %I', name); END $$;
        CREATE FUNCTION on_payout() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NOTIFY removed; RETURN NULL; END';
        CREATE TRIGGER on_payout AFTER DELETE ON payouts FOR EACH ROW EXECUTE FUNCTION on_payout();
        CREATE FUNCTION remember() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO history VALUES (NEW.id); RETURN NEW; END';
        CREATE TRIGGER remember AFTER INSERT ON claims FOR EACH ROW EXECUTE FUNCTION remember();
        CREATE RULE edited AS ON UPDATE TO claims DO ALSO NOTIFY edited;
        """;

    /// <summary>Returns the schema of the server that is named db.</summary>
    public static async Task<TableGraph?> ReadSchemaAsync(SystemFixture system)
    {
        var readers = system.Topology.Parts.Services.Provider.GetServices<KitRecordReaders>().SelectMany(kit => kit.Create());
        foreach (var (server, reader) in readers)
        {
            if (server == "db")
            {
                return await reader.ReadSchemaAsync(CancellationToken.None);
            }
        }

        return null;
    }

    [Fact]
    public async Task The_catalog_tells_which_calls_and_writes_have_effects_without_rows()
    {
        await database.ExecuteAsync(Code);
        var schema = await ReadSchemaAsync(stores);
        using var transcript = new Transcript(stores["db"]);
        await using var connection = await OpenAsync(transcript);

        await RunAsync(connection, "SELECT add_line()", "INSERT INTO claims VALUES (1)", "INSERT INTO payouts VALUES (1)");
        await RunAsync(connection, "SELECT * FROM payouts FOR UPDATE", "DELETE FROM payouts WHERE claim_id = 9");
        Assert.Empty(transcript.ListRowlessEffects(schema));

        await RunAsync(connection, "SELECT public.approve(2)", "CALL add_tenant('acme')");
        await RunAsync(connection, "UPDATE claims SET note = ''", "DELETE FROM claims");
        Assert.Equal(
            [
                "NOTIFY payouts from approve()", "dynamic SQL from add_tenant()", "NOTIFY edited from a trigger of claims",
                "NOTIFY removed from a trigger of claims",
            ],
            transcript.ListRowlessEffects(schema));
    }

    [Fact]
    public async Task An_effect_counts_once_and_only_if_it_lasts()
    {
        using var transcript = new Transcript(stores["db"]);
        await using var connection = await OpenAsync(transcript);

        await RunAsync(connection, "BEGIN", "NOTIFY undone", "ROLLBACK", "CREATE TABLE IF NOT EXISTS accounts (id int)");
        await RunAsync(connection, "CREATE TEMP TABLE work (id int)", "DROP TABLE work");
        await Assert.ThrowsAsync<PostgresException>(() => RunAsync(connection, "CREATE TABLE accounts (id int)"));
        await RunAsync(connection, "BEGIN", "CREATE SCHEMA acme", "DELETE FROM accounts", "COMMIT", "DELETE FROM orders");
        await using var prepared = new NpgsqlCommand("SELECT pg_notify('paid', $1)", connection) { Parameters = { new() { Value = "7" } } };
        await prepared.PrepareAsync();
        await prepared.ExecuteNonQueryAsync();

        Assert.Equal(["CREATE SCHEMA", "NOTIFY paid"], transcript.ListRowlessEffects());
    }

    [Fact]
    public async Task Redis_publishes_also_in_transactions_and_scripts()
    {
        using var transcript = new Transcript(stores["cache"]);
        await using var redis = await ConnectionMultiplexer.ConnectAsync(transcript.ConnectionString);
        var cache = redis.GetDatabase();
        var publishing = $"-- {new string('x', 500)}\nreturn redis.call('publish', 'prices', 1)";
        await cache.PublishAsync(RedisChannel.Literal("order:17"), "paid");
        foreach (var channel in new[] { "sent", "discarded" })
        {
            var transaction = cache.CreateTransaction();
            transaction.AddCondition(StackExchange.Redis.Condition.StringLengthEqual("missing", channel == "sent" ? 0 : 1));
            _ = transaction.PublishAsync(RedisChannel.Literal(channel), "");
            await transaction.ExecuteAsync();
        }

        await cache.ScriptEvaluateAsync("return redis.call('set', KEYS[1], 'publish')", ["publish"]);
        await cache.ExecuteAsync("EVALSHA", (string)(await cache.ExecuteAsync("SCRIPT", "LOAD", publishing))!, 0);
        await cache.ExecuteAsync("EVAL", publishing, 0);

        Assert.Equal(
            ["PUBLISH order:*", "PUBLISH sent", "PUBLISH from a script", "PUBLISH from a script"], transcript.ListRowlessEffects());
    }

    private static async Task<NpgsqlConnection> OpenAsync(Transcript transcript)
    {
        var connection = new NpgsqlConnection($"{transcript.ConnectionString};Pooling=false");
        await connection.OpenAsync();
        return connection;
    }

    private static async Task RunAsync(NpgsqlConnection connection, params string[] statements)
    {
        foreach (var sql in statements)
        {
            await using var command = new NpgsqlCommand(sql, connection);
            await command.ExecuteNonQueryAsync();
        }
    }
}
