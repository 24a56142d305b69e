using Armadillo.Testing.MigrationFolders;

namespace Armadillo.Testing.Postgres.Tests.Migrations;

public sealed class GuessedTransactionTests : ServerTestBase
{
    private const string Insert = "INSERT INTO t (parent) VALUES (100);";

    private const string Schema = $"""
        CREATE TABLE t (id serial PRIMARY KEY, parent int REFERENCES t DEFERRABLE INITIALLY DEFERRED);
        ALTER SEQUENCE t_id_seq RESTART WITH 100;
        CREATE PROCEDURE fill() LANGUAGE plpgsql AS $$ BEGIN {Insert} COMMIT; END $$;
        """;

    private string Folder => Path.Combine(Root, "db");

    [Fact]
    public async Task A_file_that_the_server_rejects_in_a_transaction_runs_as_written_and_generates_the_same_keys()
    {
        // A rollback undoes only the transaction of the script.
        await WriteFileAsync("db/V1__a.sql", $"{Schema} CREATE TABLE kept AS SELECT 1; BEGIN; DELETE FROM kept; ROLLBACK;");
        await WriteFileAsync("db/V2__b.sql", "CALL fill();");
        await WriteFileAsync("db/V3__c.sql", $"{Insert} ALTER TABLE t ADD n int;");
        await WriteFileAsync("db/V4__d.sql", $"{Insert} BEGIN ISOLATION LEVEL SERIALIZABLE; COMMIT;");
        await WriteFileAsync("db/V5__e.sql", "-- evolve-tx-off\nCALL fill();");
        await WriteFileAsync("db/seed.sql", $"SET CONSTRAINTS ALL DEFERRED; {Insert} VACUUM t;");

        await using var server = await StartAsync([.. SqlMigration.FromDirectory(Folder)]);
        await using var database = await server.CreateDatabaseAsync();

        Assert.Equal("100 101 102 103 104", await database.ExecuteScalarAsync<string>("SELECT string_agg(id::text, ' ') FROM t"));
        Assert.Equal(1, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM kept"));
        var notes = server.Topology.Events.Events.OfType<Note>();
        Assert.Equal(4, notes.Count(note => note.Text.Contains("without a transaction", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_named_tool_keeps_its_transaction()
    {
        await WriteFileAsync("db/V1__a.sql", $"{Schema} CALL fill();");

        var failure = await Assert.ThrowsAsync<TopologyStartException>(
            () => StartAsync([.. SqlMigration.FromTool(MigrationTool.Flyway, Folder)]));

        Assert.Contains("invalid transaction termination", failure.Message, StringComparison.Ordinal);
    }
}
