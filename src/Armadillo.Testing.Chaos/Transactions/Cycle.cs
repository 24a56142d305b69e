using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Transactions;

/// <summary>Transactions of which each must come before the next, and the last before the first.</summary>
/// <param name="Edges">The reasons, in their order.</param>
/// <param name="IsShortest">Whether the search has ruled out a shorter cycle of its kind.</param>
internal sealed record Cycle(List<Edge> Edges, bool IsShortest)
{
    private const int MaxDescribedEdges = 12;

    public Finding ToFinding()
    {
        var edges = JoinRealTime(RemoveDetours(Edges));
        var lines = edges.Take(MaxDescribedEdges)
            .Select((edge, index) => Describe(edge, $"T{index + 1}", $"T{((index + 1) % edges.Count) + 1}")).ToList();
        if (edges.Count > MaxDescribedEdges)
        {
            lines.Add($"After {ValueText.Count(edges.Count - MaxDescribedEdges, "more step")}, the cycle returns to T1.");
        }

        var heading = $"{(IsShortest ? "The shortest cycle" : "One cycle")} has {ValueText.Count(edges.Count, "transaction")}:";
        var text = $"{heading}\n  {string.Join("\n  ", lines)}\nSo T1 would have to come before itself.";
        return new Finding(Classify(edges), edges.ConvertAll(edge => edge.From), text) { IsCycle = true };
    }

    private static IsolationAnomaly Classify(List<Edge> edges)
    {
        if (edges.Exists(edge => edge.Kind == EdgeKinds.RealTime))
        {
            return IsolationAnomaly.RealTime;
        }

        return edges.Count(edge => edge.Kind == EdgeKinds.ReadWrite) switch
        {
            0 when edges.TrueForAll(edge => edge.Kind == EdgeKinds.WriteWrite) => IsolationAnomaly.G0,
            0 => IsolationAnomaly.G1c,
            1 => IsolationAnomaly.GSingle,
            _ when HasAdjacentAntiDependencies(edges) => IsolationAnomaly.G2Item,
            _ => IsolationAnomaly.GNonadjacent,
        };
    }

    private static bool HasAdjacentAntiDependencies(List<Edge> edges) => Enumerable.Range(0, edges.Count)
        .Any(index => edges[index].Kind == EdgeKinds.ReadWrite && edges[(index + 1) % edges.Count].Kind == EdgeKinds.ReadWrite);

    /// <summary>
    /// A path that avoids adjacent anti-dependencies may pass a transaction twice. It then consists of two cycles, of which at least one
    /// avoids them too.
    /// </summary>
    private static List<Edge> RemoveDetours(List<Edge> edges)
    {
        var positions = new Dictionary<int, int>();
        for (var index = 0; index < edges.Count; index++)
        {
            if (positions.TryGetValue(edges[index].From, out var earlier))
            {
                var inner = edges[earlier..index];
                if (!HasAdjacentAntiDependencies(inner))
                {
                    return inner;
                }

                edges = [.. edges[..earlier], .. edges[index..]];
                positions.Clear();
                index = -1;
                continue;
            }

            positions.Add(edges[index].From, index);
        }

        return edges;
    }

    /// <summary>The order in time is transitive, so the transactions in between add nothing.</summary>
    private static List<Edge> JoinRealTime(List<Edge> edges)
    {
        // Begins with the edges through real time, if there are any, so that the end of the list does not split them.
        var shift = Enumerable.Range(0, edges.Count).FirstOrDefault(index =>
            edges[index].Kind == EdgeKinds.RealTime && edges[(index + edges.Count - 1) % edges.Count].Kind != EdgeKinds.RealTime);
        List<Edge> joined = [];
        foreach (var edge in edges.Skip(shift).Concat(edges.Take(shift)))
        {
            if (edge.Kind == EdgeKinds.RealTime && joined is [.., { Kind: EdgeKinds.RealTime } previous])
            {
                joined[^1] = previous with { To = edge.To };
            }
            else
            {
                joined.Add(edge);
            }
        }

        return joined;
    }

    private static string Describe(Edge edge, string first, string second)
    {
        var (key, value) = (edge.List?.Key, ValueText.Format(edge.Append?.Value));
        var reason = edge.Kind switch
        {
            EdgeKinds.WriteWrite => $"{second} appended {ValueText.Format(edge.Later!.Value)} to {key} after {first} had appended {value}"
                + (edge.Later.Position < 0 ? " (a read has only the earlier value)" : ""),
            EdgeKinds.WriteRead =>
                $"{second} read {ValueText.Format(edge.Read!.Values)} from {key}, with the {value} that {first} appended",
            EdgeKinds.ReadWrite =>
                $"{first} read {ValueText.Format(edge.Read!.Values)} from {key}, without the {value} that {second} appended",
            _ => $"{first} ended before {second} began",
        };
        return $"{first} comes before {second}, because {reason}.";
    }
}
