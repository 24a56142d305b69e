using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Finds the keys that the controls treat as cache entries. An action must delete such a key without having looked at it, or fill it
/// from another server after a read. A lock or a one-time token is read before it is deleted, and comes from nowhere else.
/// </summary>
internal static class CacheEvidence
{
    /// <summary>Returns the key of a row with its generated parts masked; null for a row of another kind of server.</summary>
    public static string? GetKey(MaskedRow row) =>
        row.Find(row.Row.Table.CacheKeyField) is { } key ? $"{row.Row.Source} {key.Text}" : null;

    public static HashSet<string> FindEvictedKeys(IReadOnlyList<Control> controls, ResultMasks masks)
    {
        var steps = controls.Select(control => control.LastRequests.Select(logged => logged.Request).ToList()).ToList();
        var evicted = new HashSet<string>();
        foreach (var (control, requests) in controls.Zip(steps))
        {
            var groups = requests.Where(IsEviction).SelectMany(request => request.Footprint!.Writes).Distinct()
                .Where(group => IsBlind(requests, group) || steps.Exists(step => Refills(step, group))).ToHashSet();
            if (groups.Count == 0)
            {
                continue;
            }

            var rows = masks.Apply(control.Result).Rows;
            var earlier = control.Previous is null ? [] : masks.Apply(control.Previous).Rows;
            var present = rows.Where(row => row.Row.Kind == RowKind.Added).Select(GetKey);
            var gone = rows.Where(row => row.Row.Kind == RowKind.Removed).Concat(earlier.Where(row => row.Row.Kind == RowKind.Added));
            evicted.UnionWith(gone.Where(row => groups.Contains(row.Row.Table.Name)).Select(GetKey).Except(present).OfType<string>());
        }

        return evicted;
    }

    private static bool IsEviction(WireRequest request) => request.Footprint is { OnlyDeletes: true };

    private static bool Uses(WireRequest request, string group) => request.Footprint?.Reads.Contains(group) == true;

    private static bool IsBlind(List<WireRequest> requests, string group) =>
        requests.Find(request => Uses(request, group)) is { } first && IsEviction(first);

    private static bool Refills(List<WireRequest> requests, string group)
    {
        var read = requests.FindIndex(request => Uses(request, group) && request.Kind == RequestKind.Read);
        if (read < 0)
        {
            return false;
        }

        var server = requests[read].Pattern.Server;
        var between = requests.Skip(read + 1).TakeWhile(request => !IsFill(request)).ToList();
        var isFilled = read + 1 + between.Count < requests.Count;
        var others = between.FindAll(request => request.Pattern.Server != server);
        return isFilled && others.Count > 0 && others.TrueForAll(request => request.Kind == RequestKind.Read);

        bool IsFill(WireRequest request) => Uses(request, group) && request.Kind == RequestKind.Write && !IsEviction(request);
    }
}
