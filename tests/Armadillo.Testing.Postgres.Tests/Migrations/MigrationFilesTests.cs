using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Migrations;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Postgres.Tests.Migrations;

[NeedsNoServer]
public sealed class MigrationFilesTests() : TestsInDirectory("armadillo-migrations-")
{
    [Theory]
    [InlineData("Flyway", "V1__a.sql V1.1__b.sql V1_2__c.sql V2__d.sql V10__e.sql R__views.sql", "U1__a.sql")]
    [InlineData("Flyway with a baseline", "B3__all.sql V4__d.sql V10__e.sql R__views.sql", "V1__a.sql V3__c.sql B2__old.sql")]
    [InlineData("Prisma", "20230101_init/migration.sql 20240101_users/migration.sql", "migration_lock.toml")]
    [InlineData("golang-migrate", "1_a.up.sql 2_b.up.sql 10_c.up.sql", "1_a.down.sql 2_b.down.sql 10_c.down.sql")]
    [InlineData("Diesel", "2023-01-01-1_a/up.sql 2023-01-01-2_b/up.sql", "2023-01-01-1_a/down.sql")]
    [InlineData("Flyway, words", "V1__scale_up.sql V2__scale_down.sql V3__can-undo.sql R__drill_down.sql R__drill_up.sql", "U2__a.sql")]
    [InlineData("Numbers, words", "1_scale_up.sql 2_scale_down.sql 3_count-down.sql", "readme.md")]
    [InlineData("Pairs", "1-a-up.sql 2_b_up.sql 3_c.sql 4_d.sql", "1-a-down.sql 2_b_down.sql 3_c_undo.sql 4_down.sql")]
    [InlineData("Postgrator", "001.do.a.sql 002.do.sql", "001.undo.a.sql 002.undo.sql")]
    [InlineData("Numbers", "01-tables.sql 2-data.SQL 10-views.sql", "readme.md")]
    public void Migrations_run_in_the_order_of_their_tool(string tool, string expected, string others)
    {
        foreach (var name in $"{expected} {others}".Split(' ').Reverse())
        {
            var path = Path.Combine(Root, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, "SELECT 1");
        }

        var found = MigrationFiles.Find(Root).Select(file => Path.GetRelativePath(Root, file));
        Assert.Equal((tool, expected), (tool, string.Join(' ', found)));
    }

    [Fact]
    public void A_directory_without_a_migration_is_an_error()
    {
        File.WriteAllText(Path.Combine(Root, "1_a.down.sql"), "DROP TABLE a");

        var failure = Assert.Throws<SpecException>(() => SqlMigration.FromDirectory(Root));
        Assert.Contains("has no migration", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-- migrate:up\r\nCREATE TABLE a ();\r\n-- migrate:down\r\nDROP TABLE a;\r\n", "-- migrate:up\r\nCREATE TABLE a ();\r\n\n\n")]
    [InlineData("-- +goose Up\nUP1;\n-- +goose Down\nDROP;\n-- +goose Up\nUP2;", "-- +goose Up\nUP1;\n\n\n-- +goose Up\nUP2;")]
    [InlineData("\uFEFF-- migrate:down\nDROP;\n-- migrate:up\nUP;", "\n\n-- migrate:up\nUP;")]
    [InlineData("-- migrate:up\rUP;\r-- migrate:down\rDROP;\r", "-- migrate:up\rUP;\r\r\r")]
    [InlineData("-- Up Migration\nUP;\n-- Down Migration\nDROP;", "-- Up Migration\nUP;\n\n")]
    [InlineData("-- Down migration is not possible\nUP;", "-- Down migration is not possible\nUP;")]
    [InlineData("CREATE TABLE a (); -- goes down well", "CREATE TABLE a (); -- goes down well")]
    public void The_part_that_undoes_a_migration_is_left_out(string sql, string expected) =>
        Assert.Equal(expected, MigrationFiles.RemoveDownPart(sql, SqlDialect.DollarQuotes));

    [Theory]
    [InlineData("CREATE TABLE t (at timestamptz DEFAULT now(), day date DEFAULT CURRENT_DATE)", false)]
    [InlineData("CREATE FUNCTION touch() RETURNS trigger AS $$ BEGIN NEW.at = now(); RETURN NEW; END $$ LANGUAGE plpgsql", false)]
    [InlineData("\\copy pets from 'pets.csv' csv\nCOPY public.t (a) FROM stdin;\n1\n\\.\nSELECT 'a'::text", false)]
    [InlineData("-- as of now()\n\\i tables.sql", false)]
    [InlineData("INSERT INTO t VALUES (now() - interval '1 hour')", true)]
    [InlineData("INSERT INTO t VALUES ('today'::date)", true)]
    [InlineData("\\copy t FROM PROGRAM 'cat data'", true)]
    [InlineData("COPY t FROM '/data/t.csv'", true)]
    [InlineData("\\set dir 'x'\n\\ir :dir/tables.sql", true)]
    [InlineData("\\set user `whoami`", true)]
    public void What_depends_on_more_than_its_text_is_recognised(string sql, bool expected) => Assert.Equal((sql, expected), (sql, CacheRules.IsUnpredictable(sql)));
}
