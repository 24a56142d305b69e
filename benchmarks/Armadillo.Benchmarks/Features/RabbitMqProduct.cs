using Armadillo.Testing.Adapters;
using Armadillo.Testing.RabbitMq;
using RabbitMQ.Client;

namespace Armadillo.Benchmarks.Features;

internal sealed class RabbitMqProduct() : Product("rabbitmq")
{
    public override string Cleanup => "a purge of each";

    public override Type Resource => typeof(TestVirtualHost);

    public override bool ResourceHasSchema => false;

    public override ContainerRecipe Container { get; } = new(
        "rabbitmq:4.3",
        5672,
        "cd /tmp; echo 'loopback_users = none' > rabbitmq.conf; export HOME=/tmp RABBITMQ_CONFIG_FILE=/tmp/rabbitmq.conf "
        + "RABBITMQ_MNESIA_BASE=/tmp/data RABBITMQ_LOG_BASE=/tmp RABBITMQ_ENABLED_PLUGINS_FILE=/tmp/plugins; exec rabbitmq-server",
        port => $"amqp://guest:guest@127.0.0.1:{port}");

    public override ITopologyFixture CreateFixture(int tables, string? image, string? existingServer) =>
        new Fixture(address => CreateSchemaAsync(address, tables))
        {
            InitialSpec = new() { Image = image, ExistingServer = existingServer },
        };

    public override string GetConnectionString(object owner) =>
        owner is TestVirtualHost host ? host.ConnectionString : ((RabbitMqFixture)owner).ConnectionString;

    public override string GetAdministrator(ITopologyFixture fixture)
    {
        var management = new Uri(((RabbitMqFixture)fixture).Server.Instance.Access["managementUrl"]);
        return $"{new Uri(GetConnectionString(fixture)).GetLeftPart(UriPartial.Authority)}?management={management.Port}";
    }

    public override async Task<Client> ConnectAsync(string connectionString, int tables)
    {
        var connection = await new ConnectionFactory { Uri = new Uri(connectionString) }.CreateConnectionAsync();
        var confirming = new CreateChannelOptions(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true);
        return new Connection(connection, await connection.CreateChannelAsync(confirming), tables);
    }

    private sealed class Fixture(Func<string, Task> seedAsync) : RabbitMqFixture
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) => seedAsync(ConnectionString);
    }

    private sealed class Connection(IConnection connection, IChannel channel, int tables) : Client(tables)
    {
        public override Task CreateSchemaAsync() => Task.WhenAll(Tables.Select(number => DeclareAsync($"t{number}")));

        public override Task WriteAsync(int rows) =>
            Task.WhenAll(Enumerable.Range(0, rows).Select(_ => channel.BasicPublishAsync("", "t0", "row"u8.ToArray()).AsTask()));

        public override async Task<long> CountAsync() => await channel.MessageCountAsync("t0");

        public override Task ChangeSchemaAsync() => DeclareAsync("added");

        public override Task CleanAsync() => Task.WhenAll(Tables.Select(number => channel.QueuePurgeAsync($"t{number}")));

        public override async ValueTask DisposeAsync()
        {
            await connection.CloseAsync();
            await connection.DisposeAsync();
        }

        private Task<QueueDeclareOk> DeclareAsync(string name) =>
            channel.QueueDeclareAsync(name, durable: true, exclusive: false, autoDelete: false);
    }
}
