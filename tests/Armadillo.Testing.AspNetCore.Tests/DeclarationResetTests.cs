using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using MongoDB.Bson;
using MongoDB.Driver;
using RabbitMQ.Client;

namespace Armadillo.Testing.AspNetCore.Tests;

/// <summary>Tests and the application declare objects with the same code and the same connection string.</summary>
public sealed class DeclarationResetTests
{
    private delegate Task DeclareAsync(string name);

    [Fact]
    [Needs("mongod")]
    public async Task The_indexes_and_validators_of_tests_go_and_those_of_the_application_stay()
    {
        await using var tests = Create(new MongoDbSpec { Name = "Shop" }, DeclareInMongoDbAsync);

        // The collection is the application's, and only its validator is a test's.
        await tests.RunAsync(() => DeclareInApplicationAsync(tests, "application"));
        await tests.RunAsync(() => new MongoClient(GetAddress(tests)).GetDatabase("test")
            .RunCommandAsync<BsonDocument>("{ collMod: 'things', validator: { paid: true }, validationLevel: 'moderate' }"));

        await CheckAsync(tests, DeclareInMongoDbAsync, async address =>
        {
            var database = new MongoClient(address).GetDatabase("test");
            var collections = await database.ListCollections().ToListAsync();
            var validated = collections.Where(entry => entry["options"].AsBsonDocument.Contains("validator"));
            var indexes = await database.GetCollection<BsonDocument>("things").Indexes.List().ToListAsync();
            var names = validated.Select(entry => entry["name"].AsString).Order().ToList();
            Assert.Equal(names, indexes.Select(index => index["name"].AsString).Except(["_id_"]).Order());
            return names;
        });
    }

    [Fact]
    public async Task The_indexes_and_schemas_of_tests_go_and_those_of_the_application_stay()
    {
        TestSeries<Scripted>? series = null;
        await using var tests = series = Create(Notebook.Database with { Name = "Shop" }, DeclareInArangoDbAsync);

        await CheckAsync(tests, DeclareInArangoDbAsync, async _ =>
        {
            var names = new List<string>();
            foreach (var name in (string[])["application", "both", "services", "test"])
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
        });

        // The application even shares the client of the tests.
        HttpClient GetClient() => series!.Fixture.GetServer<ArangoServer>().HttpClient;

        async Task DeclareInArangoDbAsync(string address, string name)
        {
            await GetClient().PostAsJsonAsync("/_api/collection", new { name });
            var schema = new { rule = new { required = (string[])["paid"] } };
            (await GetClient().PutAsJsonAsync($"/_api/collection/{name}/properties", new { schema })).EnsureSuccessStatusCode();
            await GetClient().PostAsJsonAsync("/_api/collection", new { name = "things" });
            foreach (var collection in (string[])["seeded", "things"])
            {
                var index = new { type = "persistent", fields = (string[])[name] };
                (await GetClient().PostAsJsonAsync($"/_api/index?collection={collection}", index)).EnsureSuccessStatusCode();
            }
        }
    }

    [Fact]
    [Needs("rabbitmq-server")]
    public async Task The_queues_and_bindings_of_tests_go_and_those_of_the_application_stay()
    {
        await using var tests = Create(new RabbitMqSpec { Name = "Shop" }, DeclareInRabbitMqAsync);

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

        await CheckAsync(tests, DeclareInRabbitMqAsync, async address =>
        {
            await UseChannelAsync(address, async channel =>
            {
                await channel.ExchangeDeclarePassiveAsync("transient");
                foreach (var key in (string[])["application", "both", "services", "test"])
                {
                    await channel.BasicPublishAsync("events", key, "{}"u8.ToArray());
                }
            });
            var lengths = await tests.Fixture.GetServer<RabbitMqServer>().GetQueueLengthsAsync();
            Assert.All(lengths.Values, length => Assert.Equal(1, length));
            return [.. lengths.Keys];
        });
    }

    private static TestSeries<Scripted> Create(ITopologySpec server, Func<string, string, Task> declareAsync) => new(() =>
        new Verified(server).With(builder =>
        {
            var address = builder.Configuration["ConnectionStrings:Shop"]!;
            builder.Services.AddSingleton<DeclareAsync>(name => declareAsync(address, name));
            var app = builder.Build();
            app.MapPost("/{name}", (string name) => declareAsync(address, name));
            return app.RunAsync();
        }));

    private static string GetAddress(TestSeries<Scripted> tests) => tests.Fixture.Topology["Shop"].Access["connectionString"];

    private static async Task DeclareInApplicationAsync(TestSeries<Scripted> tests, string name) =>
        (await tests.Fixture.CreateClient().PostAsync($"/{name}", null)).EnsureSuccessStatusCode();

    private static async Task CheckAsync(
        TestSeries<Scripted> tests, Func<string, string, Task> declareAsync, Func<string, Task<List<string>>> listAsync)
    {
        await tests.RunAsync(async () =>
        {
            await declareAsync(GetAddress(tests), "test");
            await declareAsync(GetAddress(tests), "both");
            await DeclareInApplicationAsync(tests, "both");
            await DeclareInApplicationAsync(tests, "application");
        });
        await tests.RunAsync(async () =>
        {
            Assert.Equal(["application", "both"], await listAsync(GetAddress(tests)));
            await declareAsync(GetAddress(tests), "application");
            await tests.Fixture.Services.GetRequiredService<DeclareAsync>()("services");
        });
        await tests.RunAsync(async () => Assert.Equal(["application", "both", "services"], await listAsync(GetAddress(tests))));
    }

    private static async Task DeclareInMongoDbAsync(string address, string name)
    {
        var database = new MongoClient(address).GetDatabase("test");
        await database.CreateCollectionAsync(name, new CreateCollectionOptions<BsonDocument> { Validator = "{ paid: true }" });
        await database.GetCollection<BsonDocument>("things").Indexes
            .CreateOneAsync(new CreateIndexModel<BsonDocument>($"{{ {name}: 1 }}", new() { Name = name }));
    }

    private static Task DeclareInRabbitMqAsync(string address, string name) => UseChannelAsync(address, async channel =>
    {
        await channel.ExchangeDeclareAsync("events", ExchangeType.Direct, durable: true);
        await channel.ExchangeDeclareAsync("transient", ExchangeType.Fanout, durable: true, autoDelete: true);
        await channel.QueueDeclareAsync(name, durable: true, exclusive: false, autoDelete: false);
        await channel.QueueBindAsync(name, "events", name);
    });

    private static async Task UseChannelAsync(string address, Func<IChannel, Task> useAsync)
    {
        await using var connection = await new ConnectionFactory { Uri = new Uri(address) }.CreateConnectionAsync();
        await using var channel = await connection.CreateChannelAsync(new CreateChannelOptions(true, true));
        await useAsync(channel);
    }

    private sealed class Verified(ITopologySpec server) : Scripted(server)
    {
        private readonly bool _isArangoDb = server is SingleServerSpec;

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
