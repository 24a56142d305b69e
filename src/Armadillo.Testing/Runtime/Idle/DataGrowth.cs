namespace Armadillo.Testing.Idle;

/// <summary>Tells a seed from the housekeeping of a system that never rests: only a seed leaves ever more data.</summary>
/// <param name="patience">How long data must stop growing, and how long writes must stay uncommitted.</param>
internal sealed class DataGrowth(TimeSpan patience)
{
    private readonly Dictionary<string, long> _largest = [];
    private readonly Dictionary<string, Move> _growth = [];

    /// <summary>Since when each source has had uncommitted writes in every sample.</summary>
    private readonly Dictionary<string, TimeSpan> _uncommittedSince = [];

    /// <param name="source">The name of the source.</param>
    /// <param name="sample">Its sample.</param>
    /// <param name="now">The time since the wait began.</param>
    public void Add(string source, ActivitySample sample, TimeSpan now)
    {
        foreach (var size in sample.Sizes)
        {
            var name = $"{source}: {size.Name}";
            if (size.Count > _largest.GetValueOrDefault(name))
            {
                _largest[name] = size.Count;
                _growth[name] = new Move($"{name} grows", now) { Exclusion = size.Exclusion };
            }
        }

        if (sample.PendingWrites is not { } writes)
        {
            _uncommittedSince.Remove(source);
        }
        else if (!_uncommittedSince.TryAdd(source, now) && now - _uncommittedSince[source] >= patience)
        {
            _growth[source] = new Move($"{source}: {writes}", now);
        }
    }

    /// <summary>Returns what was still growing at a time.</summary>
    public List<Move> ListAt(TimeSpan time) => [.. _growth.Values.Where(move => time - move.Time <= patience)];
}
