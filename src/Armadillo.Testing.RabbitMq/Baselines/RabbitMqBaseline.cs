using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Existing;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Baselines;

/// <summary>
/// The baseline of a server. The fast path restores its definitions and messages while clients stay connected. The slow path does the
/// same with the applications stopped, and if that is not enough, on a server that has started with an empty data directory.
/// </summary>
internal sealed partial class RabbitMqBaseline(Topology topology, Instance instance, ManagementApi api, ResetExclusions exclusions)
    : ServerBaseline(topology, instance)
{
    /// <summary>For a consumer to acknowledge what it is processing, or to subscribe again.</summary>
    private static readonly TimeSpan _clientTimeout = TimeSpan.FromSeconds(1);

    private readonly StoredMessages _messages = new(instance, api, exclusions);
    private Dictionary<Address, QueueStatus> _queues = [];
    private List<string> _connections = [];

    /// <summary>Whether the fixture itself is connected, for example for an application in the test process.</summary>
    private bool _hasFixtureConnections;

    private object? _run;

    /// <summary>The bytes in the streams of the baseline; null when that is not known.</summary>
    private long? _streamBytes;

    // Set by CaptureAsync, which is called first.
    private StoredDefinitions _definitions = null!;

    private IEnumerable<Address> Streams => _queues.Values.Where(queue => queue.IsStream).Select(queue => queue.Address);

    private TimeSpan ClientTimeout => _clientTimeout * Topology.TimeoutMultiplier;

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        await ThrowIfReplacedAsync(cancellationToken).ConfigureAwait(false);
        if (api.Scope is null)
        {
            // Even an administrator needs permissions to delete a queue, and has none in a virtual host that the fixture has created.
            foreach (var virtualHost in await api.ListAsync(["vhosts"], cancellationToken).ConfigureAwait(false))
            {
                await api.GrantAllAsync((string)virtualHost["name"]!, Login.Administrator, cancellationToken).ConfigureAwait(false);
            }
        }

        _run = Instance.GetLastRun();
        _connections = await ListConnectionsAsync(cancellationToken).ConfigureAwait(false);
        var queues = await ListQueuesAsync(cancellationToken).ConfigureAwait(false);
        _queues = queues.ToDictionary(queue => queue.Address);
        _hasFixtureConnections = queues.Exists(IsInUse) && _connections.Exists(IsOfTests);
        var definitions = await Definitions.ReadAsync(api, cancellationToken).ConfigureAwait(false);
        Warn(exclusions.DescribeUnmatched([.. definitions.SelectMany(definition => definition.Names)]));
        definitions.RemoveAll(definition => definition.IsExcluded(exclusions));
        _definitions = new StoredDefinitions(api, definitions, exclusions, IsDeclaredOnlyByTests);
        await _messages.CaptureAsync(queues, _definitions, cancellationToken).ConfigureAwait(false);
        _streamBytes = !Streams.Any() ? 0 : api.Scope is null ? StreamFiles.Measure(Instance) : null;
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        await ThrowIfReplacedAsync(cancellationToken).ConfigureAwait(false);
        if (await TryRestoreContentAsync(cancellationToken).ConfigureAwait(false) is { } reason)
        {
            return reason;
        }

        if (Streams.Any() && (_streamBytes is null || StreamFiles.Measure(Instance) != _streamBytes))
        {
            return "a stream may have changed, and streams cannot be purged";
        }

        if (Topology.GetUsersOf(Instance).Any(user => user.State != InstanceState.Running && !user.Plan.Spec.RunsToCompletion)
            || !_queues.Values.Any(IsInUse))
        {
            return null;
        }

        var queues = await WaitAsync(current => FindAbandoned(current) is null, cancellationToken).ConfigureAwait(false);
        if (FindAbandoned(queues) is { } abandoned)
        {
            return $"queue {abandoned.Address} has lost its consumers";
        }

        await AdoptReplacementsAsync(queues, cancellationToken).ConfigureAwait(false);
        return null;
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        await ThrowIfReplacedAsync(cancellationToken).ConfigureAwait(false);
        if (_streamBytes != 0)
        {
            throw new InvalidOperationException($"the messages in the streams of {Instance.Name} cannot be put back");
        }

        if (await TryRestoreWithNewStreamsAsync(cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        if (api.Scope is not null)
        {
            throw new InvalidOperationException($"{Instance.Name} is an existing server, which cannot be restarted");
        }

        if (_hasFixtureConnections)
        {
            // Only OnStartedAsync of a fresh topology gives the fixture its consumers and exclusive queues back.
            throw new InvalidOperationException($"the connections of the fixture to {Instance.Name} do not survive a restart");
        }

        // A copy of the directory would not do: a quorum queue may never elect a leader in one that was taken from a running server.
        await RestartEmptyAsync(cancellationToken).ConfigureAwait(false);
        _run = Instance.GetLastRun();
        if (await TryRestoreContentAsync(cancellationToken).ConfigureAwait(false) is { } reason)
        {
            throw new InvalidOperationException($"{Instance.Name} was started with an empty data directory, but {reason}");
        }
    }

    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        var definitions = await Definitions.ExportAsync(api, cancellationToken).ConfigureAwait(false);
        var queues = await ListQueuesAsync(cancellationToken).ConfigureAwait(false);
        return
        [
            .. definitions.Where(definition => !definition.IsExcluded(exclusions)).Select(definition => definition.Text),
            .. queues.Where(queue => queue is { Length: > 0, IsStream: false })
                .Select(queue => string.Create(CultureInfo.InvariantCulture, $"{queue.Length} messages in queue {queue.Address}")),
        ];
    }

    private static bool IsInUse(QueueStatus queue) => queue.IsExclusive || queue.Consumers > 0;

    /// <summary>The name of a connection is <c>client:port -> server:port</c>.</summary>
    [GeneratedRegex(":(?<port>[0-9]{1,5}) -> ")]
    private static partial Regex ClientPort();

    /// <summary>On an existing server, somebody else may have created a virtual host with the same name meanwhile.</summary>
    private Task ThrowIfReplacedAsync(CancellationToken cancellationToken) =>
        (Instance.Plan.Lease as RabbitMqLease)?.ThrowIfReplacedAsync(cancellationToken) ?? Task.CompletedTask;

    private async Task<bool> TryRestoreWithNewStreamsAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_run == Instance.GetLastRun())
            {
                foreach (var stream in Streams)
                {
                    await api.DeleteAsync(["queues", stream.VirtualHost, stream.Name], cancellationToken).ConfigureAwait(false);
                }
            }

            return await TryRestoreContentAsync(cancellationToken).ConfigureAwait(false) is null;
        }
        catch (Exception e) when (e is InvalidOperationException or IOException or HttpRequestException)
        {
            // For example when the test has changed the password.
            return false;
        }
    }

    /// <returns>Why that was not possible; null when it was.</returns>
    private async Task<string?> TryRestoreContentAsync(CancellationToken cancellationToken)
    {
        if (_run != Instance.GetLastRun())
        {
            if (await FindRestartDamageAsync(cancellationToken).ConfigureAwait(false) is { } damage)
            {
                return damage;
            }

            _run = Instance.GetLastRun();
        }

        var queues = await ListQueuesAsync(cancellationToken).ConfigureAwait(false);
        if (queues.Exists(HasNewClient))
        {
            await CloseConnectionsOfTestAsync(cancellationToken).ConfigureAwait(false);
            queues = await ListQueuesAsync(cancellationToken).ConfigureAwait(false);
        }

        var kept = FindAdded(queues).ConvertAll(queue => queue.Address);
        if (await _definitions.RestoreAsync(queues, kept, HasApplication, cancellationToken).ConfigureAwait(false) is { } different)
        {
            return $"the definition of {different} could not be restored";
        }

        NoteKept(_definitions.KeptForApplication.Select(definition => definition.Describe()));
        return await _messages.RestoreAsync(ClientTimeout, NoteCost, cancellationToken).ConfigureAwait(false);
    }

    private async Task<string?> FindRestartDamageAsync(CancellationToken cancellationToken)
    {
        var queues = (await Definitions.ExportAsync(api, cancellationToken).ConfigureAwait(false)).Where(item => item.Section == "queues");
        return _hasFixtureConnections ? "the fixture has lost its connections"
            : queues.Any(queue => (string?)queue.Json["arguments"]?["x-queue-type"] is not (null or "classic"))
            ? "quorum queues and streams may have no leader after a restart"
            : null;
    }

    /// <summary>Messages that a consumer of the baseline is processing are no reason to close the connections that tests share.</summary>
    private bool HasNewClient(QueueStatus queue) => queue is { Unacknowledged: > 0, Consumers: 0, IsExclusive: false, IsQuorum: false }
        || (_queues.TryGetValue(queue.Address, out var before) ? queue.Consumers > before.Consumers : IsInUse(queue));

    private QueueStatus? FindAbandoned(List<QueueStatus> queues) =>
        queues.Find(queue => queue is { Consumers: 0, IsAutoDelete: false } && _queues.GetValueOrDefault(queue.Address)?.Consumers > 0)
        ?? FindGone(queues).Skip(FindAdded(queues).Count).FirstOrDefault();

    /// <summary>Returns the temporary queues of clients that no longer exist. A client that connects again adds others.</summary>
    private List<QueueStatus> FindGone(List<QueueStatus> queues)
    {
        // An auto-delete queue without a consumer exists only because the reset has declared it again.
        var alive = queues.Where(queue => !queue.IsAutoDelete || IsInUse(queue)).Select(queue => queue.Address);
        return [.. _queues.Values.Where(IsInUse).ExceptBy(alive, queue => queue.Address)];
    }

    private List<QueueStatus> FindAdded(List<QueueStatus> queues) =>
        queues.FindAll(queue => IsInUse(queue) && !_queues.ContainsKey(queue.Address));

    /// <summary>The temporary queues of a restarted application have new names, and their bindings must be reset as before.</summary>
    private async Task AdoptReplacementsAsync(List<QueueStatus> queues, CancellationToken cancellationToken)
    {
        if (FindGone(queues) is not [_, ..] gone)
        {
            return;
        }

        var current = await Definitions.ReadAsync(api, cancellationToken).ConfigureAwait(false);
        foreach (var old in gone)
        {
            if (FindAdded(queues).Find(added => _definitions.TryReplace(old.Address, added.Address, current)) is { } replacement)
            {
                _queues.Remove(old.Address);
                _queues.Add(replacement.Address, replacement);
                if (queues.Exists(queue => queue.Address == old.Address))
                {
                    await api.DeleteAsync(["queues", old.Address.VirtualHost, old.Address.Name], cancellationToken).ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>Their consumers would take the messages of the next test. The server does not say in time who owns a consumer.</summary>
    private async Task CloseConnectionsOfTestAsync(CancellationToken cancellationToken)
    {
        var connections = await ListConnectionsAsync(cancellationToken).ConfigureAwait(false);
        var hasClosed = false;
        foreach (var name in connections.Except(_connections).Where(IsOfTests))
        {
            hasClosed |= await api.DeleteAsync(["connections", name], cancellationToken).ConfigureAwait(false);
        }

        if (hasClosed)
        {
            NoteDisconnection("connections that the test left open were closed");
            await WaitAsync(queues => !queues.Exists(HasNewClient), cancellationToken).ConfigureAwait(false);
        }
    }

    private bool IsOfTests(string connection) => ClientPort().Match(connection) is { Success: true } match
        && IsTestConnection(int.Parse(match.Groups["port"].ValueSpan, CultureInfo.InvariantCulture)) == true;

    private async Task<List<string>> ListConnectionsAsync(CancellationToken cancellationToken) =>
    [
        .. from connection in await api.ListAsync(["connections"], cancellationToken).ConfigureAwait(false)
           where api.Scope is null
               || ((string?)connection["vhost"] == api.Scope && (string?)connection["user"] == Instance.Access["user"])
           select (string)connection["name"]!,
    ];

    private async Task<List<QueueStatus>> ListQueuesAsync(CancellationToken cancellationToken) =>
        RemoveExcluded(await QueueStatus.ListAsync(Instance, api, cancellationToken).ConfigureAwait(false));

    private async Task<List<QueueStatus>> WaitAsync(Func<List<QueueStatus>, bool> isMet, CancellationToken cancellationToken) =>
        await QueuePolling.WaitAsync(Instance, api, queues => isMet(RemoveExcluded(queues)), ClientTimeout, cancellationToken)
            .ConfigureAwait(false);

    private List<QueueStatus> RemoveExcluded(List<QueueStatus> queues)
    {
        queues.RemoveAll(queue => exclusions.Contains(queue.Address.Name));
        return queues;
    }
}
