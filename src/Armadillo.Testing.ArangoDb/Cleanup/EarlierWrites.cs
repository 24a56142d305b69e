using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.ArangoDb.Topologies;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Cleanup;

/// <summary>
/// Notices that a test on servers without a reset begins with other data than the first test did. After the first difference, or a
/// failure, it sends no more requests.
/// </summary>
internal sealed class EarlierWrites(ArangoTopology arango)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(5);
    private static readonly ConditionalWeakTable<ArangoTopology, EarlierWrites> _byTopology = [];

    private HashSet<(string Name, string State)>? _first;
    private WritePosition? _position;
    private string? _written;
    private bool _hasEnded = arango.Spec.ResetData || arango.IsDeployment;

    public static EarlierWrites Of(ArangoTopology topology) => _byTopology.GetValue(topology, static key => new EarlierWrites(key));

    /// <summary>Returns a collection or a key that has changed since the first call; null when none is known.</summary>
    public async Task<string?> FindAsync(CancellationToken cancellationToken)
    {
        if (_hasEnded || arango.Servers.Any(server => server.State != InstanceState.Running))
        {
            return _written;
        }

        using var limit = Deadline.After(_timeout * arango.Topology.TimeoutMultiplier, arango.Time).CreateTokenSource(cancellationToken);
        try
        {
            var current = await ReadAsync(limit.Token).ConfigureAwait(false);
            _first ??= current;
            _written = current.Except(_first).Concat(_first.Except(current)).Select(item => item.Name).FirstOrDefault();
            _hasEnded = _written is not null;
        }
        catch (Exception e) when (e is ArangoRequestException or AgencyException or InstanceCrashedException or OperationCanceledException)
        {
            // A hint must not fail a test.
            _hasEnded = true;
        }

        return _written;
    }

    private async Task<HashSet<(string Name, string State)>> ReadAsync(CancellationToken cancellationToken)
    {
        if (arango is ArangoAgency agency)
        {
            var store = await agency.DirectAgency.ReadAsync(AgencyPath.Root, cancellationToken).ConfigureAwait(false);
            return [.. new AgencyKeys(arango.Exclusions).ListValues(store as JsonObject ?? [])];
        }

        if (DataRequests.FindServer(arango) is not { } server)
        {
            return _first ?? [];
        }

        // Without collections, the list is quicker to read than the position.
        if (_first is not { Count: 0 })
        {
            var previous = _position;
            _position = await WritePosition.ReadAsync(arango, server, cancellationToken).ConfigureAwait(false);
            if (previous is not null && previous == _position)
            {
                return _first!;
            }
        }

        var stamps = new HashSet<(string, string)>();
        foreach (var database in await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false))
        {
            var collections = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
            foreach (var collection in collections.Where(name => database.IsTracked(name, arango.Exclusions)))
            {
                var stamp = await database.GetStampAsync(collection, cancellationToken).ConfigureAwait(false);
                stamps.Add((database.Qualify(collection), stamp.ToString()));
            }
        }

        return stamps;
    }
}
