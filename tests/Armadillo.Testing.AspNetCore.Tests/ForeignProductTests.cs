using System.Data.Common;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;
using Microsoft.Extensions.Configuration;
using MongoDB.Driver;
using MongoDB.Driver.Core.Events;
using MySqlConnector;
using Npgsql;
using RabbitMQ.Client;
using StackExchange.Redis;

namespace Armadillo.Testing.AspNetCore.Tests;

/// <summary>Checks the values and the usual driver of each product. No test connects to an address of its inline data.</summary>
[Needs("postgres", "mariadbd", "mongod", "redis-server", "rabbitmq-server")]
public sealed class ForeignProductTests(ForeignProductTests.Products shop) : IClassFixture<ForeignProductTests.Products>
{
    [Theory]
    [InlineData("Host=localhost;Database=shop;Password='a;Host=hunter2'", "PostgreSQL at localhost:5432", "{Pg:connectionString}")]
    [InlineData(" SERVER = db.invalid ; PORT=5432;Password=hunter2", "PostgreSQL at db.invalid:5432", "{Pg:connectionString}")]
    [InlineData("Server=db.invalid;Port=5433;Database=shop", "PostgreSQL at db.invalid:5433", "{Pg:connectionString}")]
    [InlineData("postgresql://me:a@hunter2@[::1]:7/shop", "PostgreSQL at [::1]:7", "{Pg:url}")]
    [InlineData("server=db.invalid;port=3307;database=shop;pwd=hunter2", "MySQL at db.invalid:3307", "{My:connectionString}")]
    [InlineData("mongodb://me:hunter2@a.invalid,b.invalid/?replicaSet=x", "MongoDB at a.invalid:27017", "{Mongo:url}")]
    [InlineData("localhost:6379", "Redis at localhost:6379", "{Cache:connectionString}")]
    [InlineData("c.invalid:6380,password=hunter2,abortConnect=false", "Redis at c.invalid:6380", "{Cache:connectionString}")]
    [InlineData("amqp://me:hunter2@localhost", "RabbitMQ at localhost:5672", "{Bus:url}")]
    [InlineData("http://localhost:8529", "ArangoDB at localhost:8529", "{Notes:url}")]
    public async Task A_value_that_leads_elsewhere_is_refused_before_the_application_has_it(string value, string server, string placeholder)
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync("Store:Any", value, _ => Task.CompletedTask));

        Assert.Contains(server, failure.Message, StringComparison.Ordinal);
        Assert.Contains($"Settings[\"Store:Any\"] = \"{placeholder}\";", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", failure.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Store", "localhost")]
    [InlineData("Store", "5432")]
    [InlineData("Store", "12:5432")]
    [InlineData("Store", "mail.invalid:25")]
    [InlineData("Store", "https://docs.invalid/postgres?Host=a;Database=b")]
    [InlineData("Store", "Host={host};Database={tenant}")]
    [InlineData("Store", "Data Source=shop.db")]
    [InlineData("Store", "Server=localhost,1433;Database=shop;User Id=sa")]
    [InlineData("Store", "Server=localhost;Database=shop")]
    [InlineData("Store", "Host=mail.invalid;Port=25")]
    [InlineData("reports:Database", "Host=allowed.invalid;Database=shop")]
    [InlineData("Store", "redis://allowed.invalid:7000")]
    public async Task Other_values_and_allowed_ones_reach_the_application(string key, string value)
    {
        string? seen = null;

        await StartAsync(key, value, read => Task.FromResult(seen = read));

        Assert.Equal(value, seen);
    }

    [Fact]
    public async Task A_second_connection_string_gets_the_line_for_the_server_of_its_product_first()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => StartAsync("ConnectionStrings:Replica", "Server=db.invalid;Port=3306;Database=shop", _ => Task.CompletedTask));

        Assert.Matches("""Settings\["ConnectionStrings:Replica"] = "\{My:connectionString}";.*on purpose""", failure.Message);
        Assert.DoesNotContain("UseConfiguration", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plain_address_counts_under_the_name_of_its_product() => Assert.Contains(
        "Redis at c.invalid:7001",
        (await Record.ExceptionAsync(() => StartAsync("Redis:Configuration", "c.invalid:7001", _ => Task.CompletedTask))).Message,
        StringComparison.Ordinal);

    [Fact]
    public async Task A_host_is_read_with_the_port_beside_it()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => StartAsync("Db:Host", "localhost", _ => Task.CompletedTask));

        Assert.Contains("Settings[\"Db:Port\"] = \"{Pg:port}\";", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Pg")]
    [InlineData("My")]
    [InlineData("Mongo")]
    [InlineData("Cache")]
    [InlineData("Bus")]
    [InlineData("My", "MySql.Data")]
    public async Task A_connection_to_a_replaced_address_is_refused_and_one_to_the_fixture_is_not(string server, string? otherDriver = null)
    {
        using var development = new DevelopmentServer(shop.Topology[server]);
        var key = $"ConnectionStrings:{server}";

        await StartAsync(key, development.ConnectionString, own => UseAsync(otherDriver ?? server, own));
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => StartAsync(key, development.ConnectionString, _ => UseAsync(otherDriver ?? server, development.ConnectionString)));

        Assert.Contains($"at {development.Address}, and not to a server of Products", failure.Message, StringComparison.Ordinal);
        Assert.False(development.HasAccepted);
    }

    private static async Task UseAsync(string server, string connectionString)
    {
        if (server == "Mongo")
        {
            // The driver would look for a server for 30 s.
            var failure = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var settings = MongoClientSettings.FromConnectionString(connectionString);
            settings.ClusterConfigurator = cluster => cluster.Subscribe<ServerHeartbeatFailedEvent>(_ => failure.TrySetCanceled());
            using var client = new MongoClient(settings);
            await await Task.WhenAny(client.GetDatabase("shop").GetCollection<object>("orders").CountDocumentsAsync("{}"), failure.Task);
        }
        else if (server == "Cache")
        {
            await (await ConnectionMultiplexer.ConnectAsync(connectionString)).DisposeAsync();
        }
        else if (server == "MySql.Data")
        {
            await using var connection = new MySql.Data.MySqlClient.MySqlConnection(connectionString);
            await connection.OpenAsync();
            await using var command = new MySql.Data.MySqlClient.MySqlCommand("SELECT 1", connection);
            await command.ExecuteScalarAsync();
        }
        else if (server == "Bus")
        {
            await (await new ConnectionFactory { Uri = new Uri(connectionString) }.CreateConnectionAsync()).DisposeAsync();
        }
        else
        {
            await using DbDataSource source =
                server == "Pg" ? NpgsqlDataSource.Create(connectionString) : new MySqlDataSource(connectionString);
            await source.CreateCommand("SELECT 1").ExecuteScalarAsync();
        }
    }

    /// <summary>Starts an application that reads one of its own settings. It never reads <c>Unread</c>.</summary>
    private async Task StartAsync(string key, string value, Func<string, Task> useAsync)
    {
        await using var copy = shop.Copy(async builder =>
        {
            builder.Configuration.AddInMemoryCollection([new(key, value), new("Db:Port", "5432"), new("Unread", "redis://a.invalid")]);
            builder.Configuration["Reports:OnSameServer"] = "Host=localhost;Database=reports";
            await useAsync(builder.Configuration[key]!);
            await builder.Build().RunAsync();
        });
        copy.StartServer();
    }

    public sealed class Products : Scripted
    {
        public Products()
            : base(
                new PostgresSpec { Name = "Pg" },
                new MariaDbSpec { Name = "My" },
                new MongoDbSpec { Name = "Mongo" },
                new RedisSpec { Name = "Cache" },
                new RabbitMqSpec { Name = "Bus" },
                Notebook.Database)
        {
            AllowForeignServer("Reports");
            AllowForeignServer("allowed.invalid:7000");
        }

        /// <summary>No test writes, so none needs a reset of the six servers.</summary>
        public override bool TestsShareData => true;
    }
}
