using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Existing;
using Armadillo.Testing.RabbitMq.Protocol;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.RabbitMq;

/// <summary>A running RabbitMQ server. The server is reset to its baseline after each test that asks for it.</summary>
/// <remarks>
/// <para>The reset follows these rules:</para>
/// <list type="bullet">
/// <item><description>Messages that wait in a queue without consumers are part of the baseline, and are published again after each test.
/// They keep their exchange and routing key if that route leads to no other queue; otherwise they arrive through the default
/// exchange.</description></item>
/// <item><description>Exclusive queues are emptied. If a stream has messages at the baseline, a change to it requires a fresh
/// topology.</description></item>
/// <item><description>A new queue stays if it is exclusive or has a consumer, unless the queue or consumer belongs to a connection that the
/// test left open. Such connections are closed. Connect long-lived clients in <c>OnStartedAsync</c>.</description></item>
/// <item><description>While an application is running, all other new exchanges and queues are emptied and kept with their bindings, except
/// for queues and bindings that are proven to be a test's. Without an application, all are deleted.</description></item>
/// <item><description>The reset waits until consumers have acknowledged their messages; it cannot wait for consumers that acknowledge
/// automatically. A quorum queue reports these numbers every 200 ms, so one with consumers delays each reset until its next
/// report.</description></item>
/// </list>
/// <para>The reset cannot prove that a queue or a binding is a test's with TLS, or beside a second application in the test process.</para>
/// </remarks>
[ExclusiveAccess]
public sealed class RabbitMqServer : IDisposable, IRecordableResource
{
    /// <summary>Null when this library has started the server.</summary>
    private readonly RabbitMqLease? _lease;

    private int _lastNumber;

    internal RabbitMqServer(Topology topology, Instance instance, ResetExclusions exclusions)
    {
        Exclusions = exclusions;
        Topology = topology;
        Instance = instance;
        _lease = instance.Plan.Lease as RabbitMqLease;
        Api = _lease?.Api ?? new ManagementApi(Login.OfKit(instance));
    }

    /// <summary>The server's instance, which a test can kill, suspend and restart, and whose log it can read.</summary>
    public Instance Instance { get; }

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => [Instance];

    /// <summary>The address for <c>ConnectionFactory.Uri</c>, with user, password and the default virtual host.</summary>
    public string ConnectionString => Instance.Access["connectionString"];

    internal Topology Topology { get; }

    internal ResetExclusions Exclusions { get; }

    internal ManagementApi Api { get; }

    private string MainVirtualHost => Uri.UnescapeDataString(new Uri(ConnectionString).AbsolutePath[1..]);

    /// <summary>
    /// Returns the number of messages in each queue of the default virtual host, by the name of the queue. For a quorum queue, those that
    /// consumers hold are not counted; for a stream, the number is some seconds old.
    /// </summary>
    public Task<IReadOnlyDictionary<string, int>> GetQueueLengthsAsync(CancellationToken cancellationToken = default) =>
        GetQueueLengthsAsync(MainVirtualHost, cancellationToken);

    /// <inheritdoc/>
    public void Dispose()
    {
        // A lease still needs its API to remove what it has created.
        if (_lease is null)
        {
            Api.Dispose();
        }
    }

    internal async Task<TestVirtualHost> CreateVirtualHostAsync(CancellationToken cancellationToken)
    {
        var name = await CreateEmptyVirtualHostAsync(cancellationToken).ConfigureAwait(false);
        await DefinitionCopy.RunAsync(Api, MainVirtualHost, name, cancellationToken).ConfigureAwait(false);
        return new TestVirtualHost(this, name);
    }

    internal Task DeleteVirtualHostAsync(string name) =>
        _lease?.DeleteTestHostAsync(name, CancellationToken.None) ?? Api.DeleteAsync(["vhosts", name], CancellationToken.None);

    internal async Task<IReadOnlyDictionary<string, int>> GetQueueLengthsAsync(string virtualHost, CancellationToken cancellationToken) =>
        (await QueueStatus.ListLengthsAsync(Instance, Api, virtualHost, cancellationToken).ConfigureAwait(false))
            .OrderBy(queue => queue.Address.Name, StringComparer.Ordinal).ToDictionary(queue => queue.Address.Name, queue => queue.Length);

    internal async Task<IReadOnlyList<string>> DescribeQueuesAsync(CancellationToken cancellationToken)
    {
        var lines = new List<string>();
        List<string?> virtualHosts = _lease is null
            ? [null]
            : [.. await _lease.ListVirtualHostsAsync(cancellationToken).ConfigureAwait(false)];
        foreach (var virtualHost in virtualHosts)
        {
            try
            {
                lines.AddRange((await QueueStatus.ListLengthsAsync(Instance, Api, virtualHost, cancellationToken).ConfigureAwait(false))
                    .Select(queue => $"virtual host {queue.Address.VirtualHost}, {queue.Length} messages in {queue.Address.Name}"));
            }
            catch (InvalidOperationException e) when (virtualHost is not null)
            {
                // For example that of another test, which has just ended.
                lines.Add($"virtual host {virtualHost}: {e.Message}");
            }
        }

        return lines;
    }

    private async Task<string> CreateEmptyVirtualHostAsync(CancellationToken cancellationToken)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"test_{Interlocked.Increment(ref _lastNumber)}");
        if (_lease is not null)
        {
            return await _lease.CreateTestHostAsync(name, cancellationToken).ConfigureAwait(false);
        }

        var main = await Api.GetAsync(["vhosts", MainVirtualHost], cancellationToken).ConfigureAwait(false);
        var settings = (string?)main["default_queue_type"] is { } type and not "undefined"
            ? new JsonObject { ["default_queue_type"] = type }
            : [];

        // The spec or its definitions may have chosen such a name.
        if (!await Api.TryCreateAsync(["vhosts", name], settings, cancellationToken).ConfigureAwait(false))
        {
            return await CreateEmptyVirtualHostAsync(cancellationToken).ConfigureAwait(false);
        }

        await DefinitionCopy.CopyPermissionsAsync(Api, MainVirtualHost, name, cancellationToken).ConfigureAwait(false);
        return name;
    }
}
