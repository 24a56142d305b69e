namespace Armadillo.Testing.Postgres.Tests;

/// <summary>A fixture for a given spec, with one more migration.</summary>
internal sealed class SpecFixture : PostgresFixture
{
    public SpecFixture(PostgresSpec server, string schema) =>
        InitialSpec = server with { Migrations = [.. server.Migrations, SqlMigration.FromSql(schema)], CacheMigrations = false };

    /// <summary>Runs SQL in the main database, and returns the first value as text.</summary>
    public async Task<string> QueryAsync(string sql) => $"{await Server.Queue.MainDatabase.ExecuteScalarAsync<object>(sql)}";
}
