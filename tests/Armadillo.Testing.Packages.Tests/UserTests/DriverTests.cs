using System.Data.Common;
using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.Postgres;
using MongoDB.Bson;
using MongoDB.Driver;
using MySqlConnector;
using Npgsql;
using Xunit;

[ObserveConnections]
public sealed class Postgres() : PostgresFixture(Counter.Schema);

[ObserveConnections]
public sealed class Maria() : MariaDbFixture(Counter.Schema);

[ObserveConnections]
public sealed class Mongo : MongoDbFixture;

// A sweep needs the kit's reset, the driver's traffic and, for the source lines, the driver's tracing.
public sealed class NpgsqlTests(Postgres server) : IClassFixture<Postgres>
{
    [Fact]
    public Task A_lost_update_is_found_with_its_line() =>
        Counter.AssertFoundAsync(server.SweepRacesAsync(_ => Counter.IncrementAsync(new NpgsqlConnection(server.ConnectionString))));
}

public sealed class MySqlConnectorTests(Maria server) : IClassFixture<Maria>
{
    [Fact]
    public Task A_lost_update_is_found_with_its_line() =>
        Counter.AssertFoundAsync(server.SweepRacesAsync(_ => Counter.IncrementAsync(new MySqlConnection(server.ConnectionString))));
}

public sealed class MongoDriverTests(Mongo server) : IClassFixture<Mongo>
{
    [Fact]
    public async Task A_double_insert_is_found_with_its_line()
    {
        using var client = new MongoClient(server.ConnectionString);
        var orders = client.GetDatabase("test").GetCollection<BsonDocument>("orders");

        // An asynchronous call that has to wait for a connection has no line.
        await Counter.AssertFoundAsync(server.SweepRacesAsync(_ => Task.Run(() =>
        {
            if (!orders.Find("{}").Any())
            {
                orders.InsertOne(new BsonDocument("product", "tea"));
            }
        })));
    }
}

internal static class Counter
{
    public static SqlMigration Schema { get; } =
        SqlMigration.FromSql("CREATE TABLE counters (id int PRIMARY KEY, n int); INSERT INTO counters VALUES (1, 0)");

    public static async Task IncrementAsync(DbConnection connection)
    {
        await using (connection)
        {
            await connection.OpenAsync();
            await using var command = connection.CreateCommand();
            command.CommandText = "SELECT n + 1 FROM counters WHERE id = 1";
            var next = await command.ExecuteScalarAsync();
            command.CommandText = $"UPDATE counters SET n = {next} WHERE id = 1";
            await command.ExecuteNonQueryAsync();
        }
    }

    public static async Task AssertFoundAsync(Task sweep)
    {
        var finding = (await Assert.ThrowsAnyAsync<Exception>(() => sweep)).Message;

        Assert.True(finding.Contains("Wrong data") && finding.Contains("DriverTests.cs:"), finding);
    }
}
