using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.RabbitMq;

/// <summary>
/// A virtual host that belongs to one test, with a copy of the fixture's exchanges, queues, bindings, policies and permissions, and no
/// messages. Tests that ask for one run in parallel on the same server.
/// </summary>
public sealed class TestVirtualHost : IRecordableResource
{
    private readonly RabbitMqServer _server;

    internal TestVirtualHost(RabbitMqServer server, string name) => (_server, Name) = (server, name);

    /// <summary>The name of the virtual host.</summary>
    public string Name { get; }

    /// <summary>The address for <c>ConnectionFactory.Uri</c>, with user, password and virtual host.</summary>
    public string ConnectionString => new Uri(new Uri(_server.ConnectionString), Name).AbsoluteUri;

    /// <summary>
    /// The failure points that fail, delay or disconnect the publishes and acknowledgements of this virtual host alone. Tests that set
    /// them still run in parallel. The fixture needs <c>[ObserveConnections]</c>.
    /// </summary>
    public FailurePointSet FailurePoints => field ??= KitServerExtensions.GetFailurePoints([_server.Instance], Name);

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => [_server.Instance];

    string IRecordableResource.RecordedDatabase => Name;

    /// <summary>Returns the number of messages in each queue, by the name of the queue.</summary>
    public Task<IReadOnlyDictionary<string, int>> GetQueueLengthsAsync(CancellationToken cancellationToken = default) =>
        _server.GetQueueLengthsAsync(Name, cancellationToken);
}
