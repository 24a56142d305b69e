namespace Armadillo.Testing.Chaos.Nemeses;

/// <summary>Says which servers cannot reach each other in each shape of a partition.</summary>
internal static class PartitionShapes
{
    /// <summary>Cuts some servers off from the rest. When there is no rest, each is cut off from all others.</summary>
    public static List<(T[] One, T[] Other)> Separate<T>(T[] chosen, IEnumerable<T> all) => all.Except(chosen).ToArray() is [_, ..] rest
        ? [(chosen, rest)]
        : [.. Enumerable.Range(0, chosen.Length - 1).Select(index => (new[] { chosen[index] }, chosen[(index + 1)..]))];

    /// <summary>The first half is the smaller one.</summary>
    public static (T[] One, T[] Other) Halve<T>(T[] servers) => (servers[..(servers.Length / 2)], servers[(servers.Length / 2)..]);

    /// <summary>Each server reaches just enough neighbors on both sides for a majority, so that no two have the same one.</summary>
    public static List<(T[] One, T[] Other)> Ring<T>(T[] servers)
    {
        var reach = ((servers.Length / 2) + 1) / 2;
        return
        [
            .. servers.Select((server, index) => (One: new[] { server }, Other: FindLaterDistant(index)))
                .Where(cut => cut.Other.Length > 0),
        ];

        T[] FindLaterDistant(int index) =>
            [.. servers.Where((_, other) => other - index > reach && servers.Length - (other - index) > reach)];
    }
}
