using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Data.SqlClient;
using Testcontainers.MsSql;

namespace Armadillo.Testing.Testcontainers.Tests;

/// <summary>Needs the official image, so its methods are tests only with <c>-p:TestsSqlServer=true</c>, as in the workflow.</summary>
public sealed class SqlServerRecipeTests
{
    /// <summary>Has the form of EF Core's scripts, with a transaction that spans batches. The seed has what sqlcmd would expand.</summary>
    private const string Migrations = """
        CREATE TABLE [__EFMigrationsHistory] ([MigrationId] nvarchar(150) NOT NULL PRIMARY KEY);
        GO

        BEGIN TRANSACTION;
        GO

        CREATE TABLE accounts (id int PRIMARY KEY, balance int);
        CREATE TABLE orders (id int IDENTITY PRIMARY KEY, code varchar(20));
        CREATE TABLE products (
            id int IDENTITY PRIMARY KEY,
            name nvarchar(50) NULL,
            valid_from datetime2 GENERATED ALWAYS AS ROW START HIDDEN NOT NULL,
            valid_to datetime2 GENERATED ALWAYS AS ROW END HIDDEN NOT NULL,
            PERIOD FOR SYSTEM_TIME (valid_from, valid_to)
        ) WITH (SYSTEM_VERSIONING = ON (HISTORY_TABLE = dbo.products_history));
        GO

        CREATE UNIQUE INDEX ix_products_name ON products (name) WHERE name IS NOT NULL;
        GO

        INSERT INTO products (name) VALUES (N'thé'), (N'$(price)');
        INSERT INTO [__EFMigrationsHistory] VALUES (N'Initial');
        GO

        COMMIT;
        GO

        """;

#if TESTS_SQL_SERVER
    [Fact]
#endif
    public static async Task The_recipe_finds_a_lost_update_and_a_double_insert_and_passes_their_twins()
    {
        await using var system = await CreateFixtureAsync(Migrations);
        await system.StartAsync();

        Assert.Equal("shop", await QueryAsync(system, "SELECT DB_NAME()"));
        await new ModuleSweeps(system, SqlClientFactory.Instance, system.ConnectionString).RunAsync();
    }

#if TESTS_SQL_SERVER
    [Fact]
#endif
    public static async Task Each_reset_restores_the_filtered_index_the_seeds_and_the_identity_values_of_the_script()
    {
        await using var system = await CreateFixtureAsync(Migrations);
        await system.StartAsync();

        for (var test = 0; test < 3; test++)
        {
            Assert.Equal(true, await QueryAsync(system, "SELECT has_filter FROM sys.indexes WHERE name = 'ix_products_name'"));
            Assert.Equal("thé", await QueryAsync(system, "SELECT name FROM products WHERE id = 1"));
            Assert.Equal("$(price)", await QueryAsync(system, "SELECT name FROM products WHERE id = 2"));
            Assert.Equal("Initial", await QueryAsync(system, "SELECT MigrationId FROM __EFMigrationsHistory"));
            Assert.Equal(0, await QueryAsync(system, "SELECT COUNT(*) FROM products_history"));
            Assert.Equal(3, await QueryAsync(system, "INSERT INTO products (name) OUTPUT inserted.id VALUES ('coffee')"));

            await QueryAsync(system, "UPDATE products SET name = 'milk' WHERE id = 1; DELETE FROM products WHERE id = 2");
            await QueryAsync(system, "DELETE FROM __EFMigrationsHistory; DROP INDEX ix_products_name ON products");
            await using var leaked = new SqlConnection(system.ConnectionString);
            await leaked.OpenAsync();
            await using var locksTable = new SqlCommand("BEGIN TRANSACTION; DELETE FROM products", leaked);
            await locksTable.ExecuteNonQueryAsync();

            await system.ResetAsync();
        }
    }

#if TESTS_SQL_SERVER
    [Fact]
#endif
    public static async Task An_error_in_the_script_fails_the_start_with_the_message_of_the_server()
    {
        await using var system = await CreateFixtureAsync($"{Migrations}INSERT INTO missing_table VALUES (1);\nGO\nSELECT 1;");

        var failure = await Assert.ThrowsAsync<SpecException>(() => system.StartAsync());

        Assert.Contains("Invalid object name 'missing_table'", failure.Message, StringComparison.Ordinal);
    }

    /// <summary>Writes the script as EF Core does on Windows, with a byte order mark and CRLF.</summary>
    private static async Task<SqlServer> CreateFixtureAsync(string script)
    {
#pragma warning disable CS0618 // The module's default image suits a test of the recipe.
        Environment.SetEnvironmentVariable("MSSQL_IMAGE", Environment.GetEnvironmentVariable("MSSQL_IMAGE") ?? MsSqlBuilder.MsSqlImage);
#pragma warning restore CS0618
        var path = Path.Combine(AppContext.BaseDirectory, "migrations.sql");
        await File.WriteAllTextAsync(path, script.ReplaceLineEndings("\r\n"), Encoding.UTF8);
        return new SqlServer();
    }

    private static async Task<object?> QueryAsync(SqlServer system, string sql)
    {
        await using var connection = new SqlConnection(system.ConnectionString);
        await connection.OpenAsync();
        await using var command = new SqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }
}

#region docs/servers/recipes.md
[ObserveConnections]
public sealed class SqlServer() : SystemFixture(
    new MsSqlBuilder(Environment.GetEnvironmentVariable("MSSQL_IMAGE")!).WithDatabase("shop").Build()
        .AsServer("db", reset: RestoreAsync, initialize: MigrateAsync) with
    {
        CreateConnection = db => new SqlConnection(db["connectionString"]),
    })
{
    // By default, a login that fails during a reset or a fault can hold up later ones for 5 seconds or more.
    public const string ClientOptions = "Pool Blocking Period=NeverBlock;Connect Retry Interval=1";

    public string ConnectionString => $"{this["db"].Access["connectionString"]};{ClientOptions}";

    private static async Task MigrateAsync(MsSqlContainer server, CancellationToken token)
    {
        var script = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "migrations.sql"), token);
        await ExecuteAsync(server, "shop", script, token);
        await ExecuteAsync(server, "master", "BACKUP DATABASE shop TO DISK = 'shop.bak' WITH INIT", token);
    }

    private static Task RestoreAsync(MsSqlContainer server, CancellationToken token)
    {
        const string Restore = """
            ALTER DATABASE shop SET OFFLINE WITH ROLLBACK IMMEDIATE;
            RESTORE DATABASE shop FROM DISK = 'shop.bak' WITH REPLACE;
            """;
        SqlConnection.ClearAllPools();
        return ExecuteAsync(server, "master", Restore, token);
    }

    private static async Task ExecuteAsync(MsSqlContainer server, string database, string script, CancellationToken token)
    {
        var settings = new SqlConnectionStringBuilder(server.GetConnectionString()) { InitialCatalog = database, Pooling = false };
        await using var connection = new SqlConnection(settings.ConnectionString);
        await connection.OpenAsync(token);
        foreach (var batch in Regex.Split(script, @"(?im)^\s*GO\s*$").Where(batch => !string.IsNullOrWhiteSpace(batch)))
        {
            await using var command = new SqlCommand(batch, connection) { CommandTimeout = 0 };
            await command.ExecuteNonQueryAsync(token);
        }
    }
}
#endregion
