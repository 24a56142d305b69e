using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>The keys of a standalone agency. The fast path writes the differences back; otherwise the agency is replaced.</summary>
internal sealed class AgencyBaseline(ArangoAgency arango, ArangoServer agent) : ServerBaseline(arango.Topology, agent.Instance)
{
    /// <summary>A write below Plan, Current or Target increments a version, which the second write restores.</summary>
    private const int MaxWrites = 2;

    private readonly AgencyKeys _keys = new(arango.Exclusions);
    private readonly StoredSettings _settings = new(arango, agent);
    private JsonObject _store = [];
    private JsonObject _transientStore = [];

    private IAgency Agency => arango.DirectAgency;

    public override bool CanRepeatFastPath => true;

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        _store = await ReadStoreAsync(cancellationToken).ConfigureAwait(false);
        _transientStore = await ReadTransientStoreAsync(cancellationToken).ConfigureAwait(false);
        await _settings.CaptureAsync(databases: [], cancellationToken).ConfigureAwait(false);
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        await _settings.RestoreAsync(cancellationToken).ConfigureAwait(false);
        return await TryResetAsync(Agency, _store, ReadStoreAsync, cancellationToken).ConfigureAwait(false)
            ?? await TryResetAsync(Agency.Transient, _transientStore, ReadTransientStoreAsync, cancellationToken).ConfigureAwait(false);
    }

    public override Task RestoreAsync(CancellationToken cancellationToken) =>
        throw new InvalidOperationException("an agency is not restored in place");

    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        var values = _keys.ListValues(await ReadStoreAsync(cancellationToken).ConfigureAwait(false));
        var transientValues = _keys.ListValues(await ReadTransientStoreAsync(cancellationToken).ConfigureAwait(false));
        return
        [
            .. values.Select(key => $"{key.Path}: {key.Value}"),
            .. transientValues.Select(key => $"transient {key.Path}: {key.Value}"),
            .. await _settings.DumpAsync(cancellationToken).ConfigureAwait(false),
        ];
    }

    private Task<JsonObject> ReadStoreAsync(CancellationToken cancellationToken) =>
        AgencyKeys.ReadStoreAsync(Agency, cancellationToken);

    private async Task<JsonObject> ReadTransientStoreAsync(CancellationToken cancellationToken) =>
        await Agency.Transient.ReadAsync(AgencyPath.Root, cancellationToken).ConfigureAwait(false) as JsonObject ?? [];

    private async Task<string?> TryResetAsync(
        IAgencyStore store, JsonObject baseline, Func<CancellationToken, Task<JsonObject>> readAsync, CancellationToken cancellationToken)
    {
        for (var writeCount = 0; ; writeCount++)
        {
            var operations = FindOperations("", baseline, await readAsync(cancellationToken).ConfigureAwait(false));

            // An application may never stop writing, and a fresh topology would not change that.
            if (operations.Count == 0 || (writeCount == MaxWrites && HasApplication))
            {
                return null;
            }

            if (writeCount == MaxWrites)
            {
                return $"the key {operations[0].Path} still differs from the baseline";
            }

            await store.WriteAsync(operations, null, cancellationToken).ConfigureAwait(false);
        }
    }

    private List<AgencyOperation> FindOperations(string path, JsonObject baseline, JsonObject current)
    {
        var operations = new List<AgencyOperation>();
        foreach (var key in baseline.Concat(current).Select(member => member.Key).Distinct())
        {
            var child = AgencyKeys.Combine(path, key);
            var isWanted = baseline.TryGetPropertyValue(key, out var wanted);
            var isPresent = current.TryGetPropertyValue(key, out var present);
            if (_keys.IsIgnored(child))
            {
                continue;
            }

            if (present is JsonObject members && (wanted is JsonObject || (!isWanted && _keys.IsProtected(child, present))))
            {
                operations.AddRange(FindOperations(child, wanted as JsonObject ?? [], members));
            }
            else if (!isWanted)
            {
                operations.Add(new AgencyPath(child).Delete());
            }
            else if (!isPresent || !JsonNode.DeepEquals(wanted, present))
            {
                operations.Add(new AgencyPath(child).Set(wanted?.DeepClone()));
            }
        }

        return operations;
    }
}
