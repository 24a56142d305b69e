namespace Armadillo.Testing.Chaos.Transactions;

/// <summary>Finds the shortest cycle of each kind.</summary>
/// <remarks>
/// Strongly connected components decide in linear time whether an isolation level is violated, and for each level there is one search
/// whose first edge is sure to lie on a forbidden cycle. The limit of a search therefore affects only which cycles are shown.
/// </remarks>
internal static class CycleAnomalies
{
    public static List<Finding> Find(DependencyGraph graph, bool hasRealTime, CancellationToken cancellationToken)
    {
        List<Finding> findings = [];
        var data = new GraphView(graph, EdgeKinds.Data);
        if (Array.Exists(graph.Edges, edge => data.IsOnCycle(edge)))
        {
            var writes = new GraphView(graph, EdgeKinds.WriteWrite);
            var dependencies = new GraphView(graph, EdgeKinds.Dependencies);
            var snapshots = new GraphView(graph, EdgeKinds.Data, separatesAntiDependencies: true);
            Search(writes, writes, EdgeKinds.WriteWrite);
            Search(dependencies, dependencies, EdgeKinds.WriteRead);
            Search(dependencies, snapshots, EdgeKinds.ReadWrite);
            Search(snapshots, snapshots, EdgeKinds.ReadWrite);
            Search(data, data, EdgeKinds.ReadWrite, startsWithAntiDependency: true);
            Search(data, data, EdgeKinds.ReadWrite);
        }

        if (hasRealTime)
        {
            var all = new GraphView(graph, EdgeKinds.All);
            Search(all, all, EdgeKinds.RealTime);
        }

        return [.. findings.GroupBy(finding => finding.Anomaly, (_, same) => same.MinBy(finding => finding.Transactions.Count)!)];

        void Search(GraphView wayBack, GraphView candidates, EdgeKinds firstKind, bool startsWithAntiDependency = false)
        {
            List<Edge> firstEdges = [.. graph.Edges.Where(edge => edge.Kind == firstKind && candidates.IsOnCycle(edge))];
            if (firstEdges.Count > 0 && new CycleSearch(wayBack, startsWithAntiDependency, cancellationToken).Find(firstEdges) is { } cycle)
            {
                findings.Add(cycle.ToFinding());
            }
        }
    }
}
