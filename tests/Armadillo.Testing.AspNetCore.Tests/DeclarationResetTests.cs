using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using MongoDB.Bson;
using MongoDB.Driver;
using RabbitMQ.Client;

namespace Armadillo.Testing.AspNetCore.Tests;

/// <summary>Tests and the application declare objects with the same code, and tests also call the code of the application.</summary>
public sealed class DeclarationResetTests
{
    private const string SharedClient = "shared";

    private delegate Task DeclareAsync(string name);

    [Fact]
    [Needs("mongod")]
    public async Task The_collections_indexes_and_validators_of_tests_go_and_those_of_the_application_stay()
    {
        TestSeries<Verified>? series = null;
        await using var tests = series = Create(new MongoDbSpec { Name = "Shop" }, (address, name) => name switch
        {
            SharedClient => DeclareInMongoDbAsync(GetAddress(series!), name),
            "both" => DeclareInMongoDbAsync($"{address}&appName=own", name),
            _ => DeclareInMongoDbAsync(address, name),
        });

        // Nothing shows yet which connection string the application uses.
        await tests.RunAsync(() => DeclareInMongoDbAsync(GetAddress(tests), "early"));
        await tests.RunAsync(async () =>
        {
            Assert.Equal(["early"], await ListAsync());
            await OpenMongoDb(tests.Fixture.Address).RunCommandAsync<BsonDocument>("{ ping: 1 }");
        });
        await tests.RunAsync(async () =>
        {
            Assert.Empty(await ListAsync());
            await RunAsync("{ collMod: 'things', validator: { paid: true }, validationLevel: 'moderate' }");
            await RunAsync("{ create: 'view', viewOn: 'things', pipeline: [] }");
            await RunAsync("{ create: 'written', validator: { paid: true } }");
            await RunAsync("{ create: 'indexed', validator: { paid: true } }");
            var database = OpenMongoDb(tests.Fixture.Address);
            await database.GetCollection<BsonDocument>("written").InsertOneAsync(new BsonDocument("paid", true));
            await database.GetCollection<BsonDocument>("indexed").Indexes.CreateOneAsync(new CreateIndexModel<BsonDocument>("{ a: 1 }"));
        });
        await tests.RunAsync(async () =>
            Assert.Equal(["indexed", "things"], (await ListCollectionsAsync()).Except(["system.views"]).Order()));

        await CheckAsync(tests, DeclareInMongoDbAsync, _ => ListAsync());

        IChangeStreamCursor<ChangeStreamDocument<BsonDocument>>? stream = null;
        await tests.RunAsync(async () =>
        {
            await RunAsync("{ create: 'watched' }");
            stream = await OpenMongoDb(tests.Fixture.Address).GetCollection<BsonDocument>("watched").WatchAsync();
        });
        await tests.RunAsync(async () =>
        {
            Assert.Contains("watched", await ListCollectionsAsync());
            stream!.Dispose();
        });

        await CheckSharedClientAsync(tests, DeclareInMongoDbAsync, _ => ListAsync());

        Task RunAsync(string command) => OpenMongoDb(GetAddress(tests)).RunCommandAsync<BsonDocument>(command);

        Task<List<string>> ListCollectionsAsync() => OpenMongoDb(GetAddress(tests)).ListCollectionNames().ToListAsync();

        async Task<List<string>> ListAsync()
        {
            var database = OpenMongoDb(GetAddress(tests));
            var collections = await database.ListCollections().ToListAsync();
            var validated = collections.Where(entry => entry["options"].AsBsonDocument.Contains("validator"));
            var indexes = await database.GetCollection<BsonDocument>("things").Indexes.List().ToListAsync();
            var names = validated.Select(entry => entry["name"].AsString).Order().ToList();
            Assert.Equal(names, indexes.Select(index => index["name"].AsString).Except(["_id_"]).Order());
            return names;
        }
    }

    [Fact]
    public async Task The_indexes_and_schemas_of_tests_go_and_those_of_the_application_stay()
    {
        using var own = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        TestSeries<Verified>? series = null;
        await using var tests = series = Create(Notebook.Database with { Name = "Shop" }, (_, name) =>
            DeclareInArangoDbAsync(name == SharedClient ? GetClient() : own, name));
        await tests.RunAsync(() => { own.BaseAddress = GetClient().BaseAddress; });

        await CheckAsync(tests, (_, name) => DeclareInArangoDbAsync(GetClient(), name), ListAsync);
        await CheckSharedClientAsync(tests, (_, name) => DeclareInArangoDbAsync(GetClient(), name), ListAsync);

        HttpClient GetClient() => series!.Fixture.GetServer<ArangoServer>().HttpClient;

        async Task<List<string>> ListAsync(string address)
        {
            var names = new List<string>();
            foreach (var name in (string[])["application", "both", "direct", "services", SharedClient, "test"])
            {
                using var response = await GetClient().GetAsync($"/_api/collection/{name}/properties");
                names.AddRange((await response.Content.ReadFromJsonAsync<JsonNode>())!["schema"] is null ? [] : [name]);
            }

            foreach (var collection in (string[])["seeded", "things"])
            {
                var indexes = (await GetClient().GetFromJsonAsync<JsonNode>($"/_api/index?collection={collection}"))!["indexes"]!.AsArray();
                Assert.Equal(names, indexes.Select(index => $"{index!["fields"]![0]}").Except(["_key"]).Order());
            }

            return names;
        }
    }

    [Fact]
    [Needs("rabbitmq-server")]
    public async Task The_queues_and_bindings_of_tests_go_and_those_of_the_application_stay()
    {
        // The application opens a connection for each queue, in the context of its first caller, and keeps it.
        var connections = new ConcurrentBag<IConnection>();
        await using var tests = Create(new RabbitMqSpec { Name = "Shop" }, async (address, name) =>
        {
            var connection = await new ConnectionFactory { Uri = new Uri(address) }.CreateConnectionAsync();
            connections.Add(connection);
            await DeclareInRabbitMqAsync(await connection.CreateChannelAsync(), name);
        });

        // The exchange of the application loses its only binding.
        await tests.RunAsync(async () =>
        {
            await DeclareInApplicationAsync(tests, "application");
            await UseChannelAsync(GetAddress(tests), async channel =>
            {
                await channel.QueueDeclareAsync("spy", durable: true, exclusive: false, autoDelete: false);
                await channel.QueueBindAsync("spy", "transient", routingKey: "");
                await channel.QueueBindAsync("application", "events", "test");
            });
        });

        await CheckAsync(tests, (address, name) => UseChannelAsync(address, channel => DeclareInRabbitMqAsync(channel, name)), ListAsync);

        // A connection that has outlived its test never becomes a test's.
        await tests.RunAsync(() => Task.WhenAll(connections.Select(connection => connection.DisposeAsync().AsTask())));
        await tests.RunAsync(async () => Assert.Equal(["application", "both", "direct", "services"], await ListAsync(GetAddress(tests))));

        async Task<List<string>> ListAsync(string address)
        {
            await UseChannelAsync(address, async channel =>
            {
                await channel.ExchangeDeclarePassiveAsync("transient");
                foreach (var key in (string[])["application", "both", "direct", "services", "test"])
                {
                    await channel.BasicPublishAsync("events", key, "{}"u8.ToArray());
                }
            });
            var lengths = await tests.Fixture.GetServer<RabbitMqServer>().GetQueueLengthsAsync();
            Assert.All(lengths.Values, length => Assert.Equal(1, length));
            return [.. lengths.Keys.Order()];
        }
    }

    private static TestSeries<Verified> Create(ITopologySpec server, Func<string, string, Task> declareAsync) => new(() =>
    {
        var fixture = new Verified(server);
        fixture.With(builder =>
        {
            var address = fixture.Address = builder.Configuration["ConnectionStrings:Shop"]!;
            builder.Services.AddSingleton<DeclareAsync>(name => declareAsync(address, name));
            var app = builder.Build();
            app.MapPost("/{name}", (string name) => declareAsync(address, name));
            return app.RunAsync();
        });
        return fixture;
    });

    private static string GetAddress(TestSeries<Verified> tests) => tests.Fixture.Topology["Shop"].Access["connectionString"];

    private static async Task DeclareInApplicationAsync(TestSeries<Verified> tests, string name) =>
        (await tests.Fixture.CreateClient().PostAsync($"/{name}", null)).EnsureSuccessStatusCode();

    private static async Task CheckAsync(
        TestSeries<Verified> tests, Func<string, string, Task> declareAsync, Func<string, Task<List<string>>> listAsync)
    {
        await tests.RunAsync(async () =>
        {
            await declareAsync(GetAddress(tests), "test");
            await declareAsync(GetAddress(tests), "both");
            await DeclareInApplicationAsync(tests, "both");
            await DeclareInApplicationAsync(tests, "application");

            // The fixture cannot see this call, nor one through a fake clock or the server of the base class.
            await tests.Fixture.DeclareDirectlyAsync("direct");
        });
        await tests.RunAsync(async () =>
        {
            Assert.Equal(["application", "both", "direct"], await listAsync(GetAddress(tests)));
            await declareAsync(GetAddress(tests), "application");
            await tests.Fixture.Services.GetRequiredService<DeclareAsync>()("services");
            await declareAsync(GetAddress(tests), "test");
        });
        await tests.RunAsync(async () => Assert.Equal(["application", "both", "direct", "services"], await listAsync(GetAddress(tests))));
    }

    /// <summary>Once the application uses the client of the tests, any declaration of that client may be the application's.</summary>
    private static async Task CheckSharedClientAsync(
        TestSeries<Verified> tests, Func<string, string, Task> declareAsync, Func<string, Task<List<string>>> listAsync)
    {
        await tests.RunAsync(async () =>
        {
            await declareAsync(GetAddress(tests), "test");
            await DeclareInApplicationAsync(tests, SharedClient);
        });
        await tests.RunAsync(async () => Assert.Contains("test", await listAsync(GetAddress(tests))));
    }

    private static IMongoDatabase OpenMongoDb(string address) => new MongoClient(address).GetDatabase("test");

    private static async Task DeclareInMongoDbAsync(string address, string name)
    {
        var database = OpenMongoDb(address);
        await database.CreateCollectionAsync(name, new CreateCollectionOptions<BsonDocument> { Validator = "{ paid: true }" });
        await database.GetCollection<BsonDocument>("things").Indexes
            .CreateOneAsync(new CreateIndexModel<BsonDocument>($"{{ {name}: 1 }}", new() { Name = name }));
    }

    private static async Task DeclareInArangoDbAsync(HttpClient client, string name)
    {
        await client.PostAsync("/_api/collection", Json(new { name }));
        var schema = new { rule = new { required = (string[])["paid"] } };
        (await client.PutAsync($"/_api/collection/{name}/properties", Json(new { schema }))).EnsureSuccessStatusCode();
        await client.PostAsync("/_api/collection", Json(new { name = "things" }));
        foreach (var collection in (string[])["seeded", "things"])
        {
            var index = new { type = "persistent", fields = (string[])[name] };
            (await client.PostAsync($"/_api/index?collection={collection}", Json(index))).EnsureSuccessStatusCode();
        }

        // ArangoDB refuses a chunked body.
        static StringContent Json(object value) => new(JsonSerializer.Serialize(value));
    }

    private static async Task DeclareInRabbitMqAsync(IChannel channel, string name)
    {
        await channel.ExchangeDeclareAsync("events", ExchangeType.Direct, durable: true);
        await channel.ExchangeDeclareAsync("transient", ExchangeType.Fanout, durable: true, autoDelete: true);
        await channel.QueueDeclareAsync(name, durable: true, exclusive: false, autoDelete: false);
        await channel.QueueBindAsync(name, "events", name);
    }

    private static async Task UseChannelAsync(string address, Func<IChannel, Task> useAsync)
    {
        await using var connection = await new ConnectionFactory { Uri = new Uri(address) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync(new CreateChannelOptions(true, true));
        await useAsync(channel);
    }

    private sealed class Verified(ITopologySpec server) : Scripted(server)
    {
        private readonly bool _isArangoDb = server is SingleServerSpec;

        /// <summary>The connection string that the application has got.</summary>
        public string Address { get; set; } = "";

        public DeclareAsync DeclareDirectlyAsync { get; private set; } = null!;

        protected override IHost CreateHost(IHostBuilder builder)
        {
            var host = base.CreateHost(builder);
            DeclareDirectlyAsync = host.Services.GetRequiredService<DeclareAsync>();
            return host;
        }

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => _isArangoDb
            ? GetServer<ArangoServer>().HttpClient.PostAsJsonAsync("/_api/collection", new { name = "seeded" }, cancellationToken)
            : Task.CompletedTask;

        protected override void ConfigureFixtureServices(IServiceCollection services)
        {
            base.ConfigureFixtureServices(services);
            services.Configure<TestOptions>(options => options.VerifyReset = true);
        }
    }
}
