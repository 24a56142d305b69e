using Microsoft.Data.SqlClient;
using Testcontainers.MsSql;

namespace Armadillo.Testing.Testcontainers.Tests;

/// <summary>Needs the official image, so it is a test only with <c>-p:TestsSqlServer=true</c>, as in the workflow.</summary>
public sealed class SqlServerRecipeTests
{
#if TESTS_SQL_SERVER
    [Fact]
#endif
    public static async Task The_recipe_finds_a_lost_update_and_a_double_insert_and_passes_their_twins()
    {
#pragma warning disable CS0618 // The module's default image suits a test of the recipe.
        Environment.SetEnvironmentVariable("MSSQL_IMAGE", Environment.GetEnvironmentVariable("MSSQL_IMAGE") ?? MsSqlBuilder.MsSqlImage);
#pragma warning restore CS0618
        await using var system = new SqlServer();
        await system.StartAsync();

        await new ModuleSweeps(system, SqlClientFactory.Instance).RunAsync();
    }
}

#region docs/recipes.md
[ObserveConnections]
public sealed class SqlServer() : SystemFixture(
    new MsSqlBuilder(Environment.GetEnvironmentVariable("MSSQL_IMAGE")!).Build()
        .AsServer("db", reset: RespawnAsync, initialize: MigrateAsync) with
    {
        CreateConnection = db => new SqlConnection(db["connectionString"]),
    })
{
    private static async Task MigrateAsync(MsSqlContainer database, CancellationToken token) => await database.ExecScriptAsync(
        "CREATE TABLE accounts (id int PRIMARY KEY, balance int); CREATE TABLE orders (id int IDENTITY PRIMARY KEY, code varchar(20))",
        token);

    private static async Task RespawnAsync(MsSqlContainer database, CancellationToken token)
    {
        await using var connection = new SqlConnection(database.GetConnectionString());
        await connection.OpenAsync(token);
        var respawner = await Respawn.Respawner.CreateAsync(connection, new() { TablesToIgnore = ["__EFMigrationsHistory"] });
        await respawner.ResetAsync(connection);
    }
}
#endregion
