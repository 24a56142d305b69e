using Armadillo.Testing.Postgres.Baselines;
using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

public sealed class KnownChecksumsTests
{
    /// <summary>Most keep the number of rows, and some return to an earlier content, or let a row take the place of a dead one.</summary>
    private static readonly string[] _statements =
    [
        "CREATE TABLE notes (id serial PRIMARY KEY, body text)",
        "ALTER TABLE notes RENAME body TO text",
        "ALTER TABLE notes RENAME text TO body",
        "VACUUM",
        "ALTER TABLE notes RENAME body TO content",
        "COMMENT ON TABLE notes IS 'one'",
        "DROP TABLE notes",
        "VACUUM",
        "CREATE TABLE memos (id serial PRIMARY KEY, content text)",
        "CREATE FUNCTION answer() RETURNS int LANGUAGE sql AS 'SELECT 1'",
        "CREATE OR REPLACE FUNCTION answer() RETURNS int LANGUAGE sql AS 'SELECT 2'",
        "GRANT SELECT ON memos TO PUBLIC",
        "ALTER SEQUENCE memos_id_seq INCREMENT 5",
        "CREATE TEMP TABLE scratch (id int)",
        "ALTER TABLE scratch ADD COLUMN more int",
        "VACUUM FULL pg_attribute",
        "ALTER TABLE memos ALTER content SET NOT NULL",
    ];

    [Fact]
    public async Task After_each_change_of_the_catalogs_they_equal_newly_computed_ones()
    {
        var token = CancellationToken.None;
        await using var postgres = new PostgresFixture();
        await postgres.StartAsync();
        await using var connection = await postgres.Server.Access.OpenForResetAsync("postgres", token);
        var catalogs = await SystemCatalogs.ListAsync(postgres.Server.SuperuserClient, token);
        var known = new KnownChecksums();
        await known.HashAsync(connection, catalogs, database: 1, token);

        foreach (var statement in _statements)
        {
            await connection.ExecuteAsync([statement], token);

            var computed = await catalogs.HashAsync(connection, _ => true, token);
            var remembered = await known.HashAsync(connection, catalogs, database: 1, token);
            Assert.Equal(computed.Count, remembered.Count);
            Assert.Equal((statement, null), (statement, SystemCatalogs.FindChanged(computed, remembered)));
        }
    }
}
