using System.Globalization;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq;

/// <summary>A running RabbitMQ server. After each test that asks for it, it is back at its baseline.</summary>
[ExclusiveAccess]
public sealed class RabbitMqServer : IDisposable
{
    private int _lastNumber;

    internal RabbitMqServer(Topology topology, Instance instance)
    {
        Topology = topology;
        Instance = instance;
        Api = new ManagementApi(instance);
    }

    /// <summary>The process: kill it, suspend it, read its log.</summary>
    public Instance Instance { get; }

    /// <summary>Address for <c>ConnectionFactory.Uri</c>, with user, password and the default virtual host.</summary>
    public string ConnectionString => Instance.Access["connectionString"];

    internal Topology Topology { get; }

    internal ManagementApi Api { get; }

    /// <summary>
    /// Returns the number of messages in each queue of the default virtual host, by the name of the queue. For a quorum queue, those that
    /// consumers hold are not counted; for a stream, the number is some seconds old.
    /// </summary>
    public Task<IReadOnlyDictionary<string, int>> GetQueueLengthsAsync(CancellationToken cancellationToken = default) =>
        GetQueueLengthsAsync(Uri.UnescapeDataString(new Uri(ConnectionString).AbsolutePath[1..]), cancellationToken);

    /// <inheritdoc/>
    public void Dispose() => Api.Dispose();

    internal async Task<TestVirtualHost> CreateVirtualHostAsync(CancellationToken cancellationToken)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"test_{Interlocked.Increment(ref _lastNumber)}");
        await Api.PutAsync(["vhosts", name], [], cancellationToken).ConfigureAwait(false);
        await Api.GrantAllAsync(name, Instance.Access["user"], cancellationToken).ConfigureAwait(false);
        return new TestVirtualHost(this, name);
    }

    internal Task DeleteVirtualHostAsync(string name) => Api.DeleteAsync(["vhosts", name], CancellationToken.None);

    internal async Task<IReadOnlyDictionary<string, int>> GetQueueLengthsAsync(string virtualHost, CancellationToken cancellationToken) =>
        (await QueueStatus.ListLengthsAsync(Instance, Api, virtualHost, cancellationToken).ConfigureAwait(false))
            .OrderBy(queue => queue.Address.Name, StringComparer.Ordinal).ToDictionary(queue => queue.Address.Name, queue => queue.Length);

    internal async Task<IReadOnlyList<string>> DescribeQueuesAsync(CancellationToken cancellationToken) =>
        (await QueueStatus.ListLengthsAsync(Instance, Api, virtualHost: null, cancellationToken).ConfigureAwait(false))
            .ConvertAll(queue => $"virtual host {queue.Address.VirtualHost}, {queue.Length} messages in {queue.Address.Name}");
}
