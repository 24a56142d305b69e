using Armadillo.Testing.Adapters;
using Armadillo.Testing.Redis;
using StackExchange.Redis;

namespace Armadillo.Benchmarks.Features;

/// <summary>A key stands for a table, and the fields of the hash <c>rows</c> for the rows.</summary>
internal sealed class RedisProduct() : Product("redis")
{
    public override string Cleanup => "FLUSHDB and the seed";

    public override Type Resource => typeof(TestRedis);

    public override bool ResourceHasSchema => false;

    public override ContainerRecipe Container { get; } =
        new("redis:7.4", 6379, "exec redis-server --protected-mode no --dir /tmp", port => $"127.0.0.1:{port},connectTimeout=200");

    public override ITopologyFixture CreateFixture(int tables, string? image, string? existingServer) =>
        new Fixture(address => CreateSchemaAsync(address, tables))
        {
            InitialSpec = new() { Image = image, ExistingServer = existingServer },
        };

    public override string GetConnectionString(object owner) =>
        owner is TestRedis database ? database.ConnectionString : ((RedisFixture)owner).ConnectionString;

    public override async Task<Client> ConnectAsync(string connectionString, int tables) =>
        new Connection(await ConnectionMultiplexer.ConnectAsync($"{connectionString},allowAdmin=true"), tables);

    private sealed class Fixture(Func<string, Task> seedAsync) : RedisFixture
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) => seedAsync(ConnectionString);
    }

    private sealed class Connection(ConnectionMultiplexer client, int tables) : Client(tables)
    {
        private IDatabase Database => client.GetDatabase();

        public override Task CreateSchemaAsync() => Task.WhenAll(Tables.Select(number => Database.StringSetAsync($"t{number}", "seed")));

        public override Task WriteAsync(int rows) =>
            Database.HashSetAsync("rows", [.. Enumerable.Range(0, rows).Select(row => new HashEntry(row, $"row {row}"))]);

        public override Task<long> CountAsync() => Database.HashLengthAsync("rows");

        public override Task ChangeSchemaAsync() => Database.KeyRenameAsync("t1", "added");

        public override Task CleanAsync() => Task.WhenAll(Database.ExecuteAsync("FLUSHDB"), CreateSchemaAsync());

        public override ValueTask DisposeAsync() => client.DisposeAsync();
    }
}
