using System.Data.Common;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.ArangoDb;

namespace Armadillo.Benchmarks.Features;

/// <summary>A single server of the emulator, so the times say more about the kit's requests than about ArangoDB.</summary>
internal sealed class ArangoDbProduct() : Product("arangodb")
{
    public override string Cleanup => "a truncation of each";

    public override Type Resource => typeof(TestDatabase);

    public override ContainerRecipe Container { get; } = new(
        "arangodb:3.12",
        8529,
        "exec arangod --configuration=none --server.endpoint=tcp://0.0.0.0:8529 --server.authentication=false "
        + "--database.directory=/tmp/data --javascript.app-path=/tmp/apps --javascript.startup-directory=/usr/share/arangodb3/js",
        port => $"Server=http://127.0.0.1:{port};Database=_system;User=root");

    public override bool Supports(ServerSource source) => source is not ServerSource.Existing;

    public override ITopologyFixture CreateFixture(int tables, string? image, string? existingServer)
    {
        var schema = ArangoMigration.FromCode($"{tables} tables", (database, _) => CreateSchemaAsync(database.ConnectionString, tables));
        var arangod = image is null ? Arangod.Emulator() : Arangod.FromImage(image);
        return new SingleServerFixture { InitialSpec = new() { Arangod = arangod, Migrations = [schema] } };
    }

    public override string GetConnectionString(object owner) =>
        owner is TestDatabase database ? database.ConnectionString : ((SingleServerFixture)owner).ConnectionString;

    public override async Task<Client> ConnectAsync(string connectionString, int tables)
    {
        var parts = new DbConnectionStringBuilder { ConnectionString = connectionString };
        var login = $"{parts["User"]}:{(parts.TryGetValue("Password", out var password) ? password : "")}";
        var http = new HttpClient { BaseAddress = new Uri(new Uri($"{parts["Server"]}"), $"/_db/{parts["Database"]}/_api/") };
        http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
        await http.GetStringAsync(new Uri("version", UriKind.Relative));
        return new Connection(http, tables);
    }

    private sealed class Connection(HttpClient http, int tables) : Client(tables)
    {
        public override async Task CreateSchemaAsync()
        {
            foreach (var number in Tables)
            {
                await SendAsync(HttpMethod.Post, "collection", new { name = $"t{number}" });
                await CreateIndexAsync($"t{number}", "code");
            }
        }

        public override Task WriteAsync(int rows) =>
            SendAsync(HttpMethod.Post, "document/t0", Enumerable.Range(0, rows).Select(row => new { name = $"row {row}" }));

        public override async Task<long> CountAsync() => (long)(await SendAsync(HttpMethod.Get, "collection/t0/count"))["count"]!;

        public override Task ChangeSchemaAsync() =>
            Task.WhenAll(SendAsync(HttpMethod.Post, "collection", new { name = "added" }), CreateIndexAsync("t1", "name"));

        public override async Task CleanAsync()
        {
            foreach (var number in Tables)
            {
                await SendAsync(HttpMethod.Put, $"collection/t{number}/truncate");
            }
        }

        public override ValueTask DisposeAsync()
        {
            http.Dispose();
            return default;
        }

        private Task<JsonNode> CreateIndexAsync(string collection, string field) =>
            SendAsync(HttpMethod.Post, $"index?collection={collection}", new { type = "persistent", fields = new[] { field } });

        private async Task<JsonNode> SendAsync(HttpMethod method, string path, object? body = null)
        {
            // The server refuses a body without a length, as JsonContent sends it.
            using var content = body is null ? null : new StringContent(JsonSerializer.Serialize(body));
            using var request = new HttpRequestMessage(method, path) { Content = content };
            using var response = await http.SendAsync(request);
            return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!;
        }
    }
}
