namespace Armadillo.Testing.Idle;

/// <summary>Says what to do about the activity that has kept a system from being idle.</summary>
internal static class IdleAdvice
{
    /// <summary>Returns a sentence. Probes leave out what is excluded, so it never advises an entry that is already there.</summary>
    public static string For(IReadOnlyList<Move> moves)
    {
        var names = moves.Select(move => move.Exclusion).OfType<string>().Select(name => $"\"{name}\"").ToList();
        if (names.Count > 0)
        {
            return $"If that is housekeeping, add ExcludeFromReset = [{string.Join(", ", names)}] to the server's spec.";
        }

        if (moves.All(move => move.IsComputing || move.IsTraffic))
        {
            return "If the application never rests, wait for the result with Topology.WaitForAsync instead.";
        }

        return "If that is housekeeping, add its table, queue or key to ExcludeFromReset in the server's spec.";
    }
}
