namespace Armadillo.Testing.Postgres.Tests;

/// <summary>For a schema that a run starts only once or twice, which costs less than to store it in the cache.</summary>
public abstract class UncachedFixture(string schema) : PostgresFixture(SqlMigration.FromSql(schema))
{
    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { CacheMigrations = false };
}
