using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Agency.Store;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Sharding;
using Armadillo.ArangodEmulator.Supervision;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>The views of a cluster, in its plan. DB servers have nothing to do for them.</summary>
internal sealed class PlannedViews(ClusterMember cluster, string database) : IViews
{
    private const int Tries = 50;

    public static List<View> In(ObjectValue tree, string database) =>
    [
        .. tree.NodeAt($"Plan/Views/{database}").Members.Select(static entry => entry.Value.ToJson()).OfType<JsonObject>()
            .Select(static definition => new View(definition)),
    ];

    public List<View> List() => In(cluster.Cache.Now.Tree, database);

    public Task RefreshAsync(CancellationToken cancellationToken) => cluster.Cache.RefreshAsync(cancellationToken);

    public async Task<(string Id, string GloballyUniqueId)> NextIdAsync(CancellationToken cancellationToken)
    {
        var id = await cluster.Ids.NextAsync(cancellationToken);
        return (id, $"c{id}/");
    }

    public async Task<View?> ChangeAsync(string id, Func<View?, View?> change, CancellationToken cancellationToken)
    {
        var path = $"Plan/Views/{database}";
        for (var i = 0; i < Tries; i++)
        {
            var tree = cluster.Cache.Now.Tree;
            var views = In(tree, database);
            var changed = change(views.Find(view => view.Id == id));
            if (views.Exists(view => view.Id != id && view.Name == changed?.Name)
                || cluster.Plan.In(tree, database).Any(collection => collection.Name == changed?.Name))
            {
                throw DataError.DuplicateName();
            }

            PlanKeys.Check(changed?.Definition);
            var write = changed is null ? new Change().Delete($"{path}/{id}") : new Change().Set($"{path}/{id}", changed.Definition);
            write.Increment("Plan/Version").WhenUnchanged(path, tree.At(path)).WhenPresent($"Plan/Databases/{database}");
            if (await cluster.CommitAsync(write, cancellationToken) is { } index)
            {
                await cluster.Cache.SeenAsync(index, cancellationToken);
                return changed;
            }

            await RefreshAsync(cancellationToken);
        }

        throw DataError.ClusterTimeout();
    }
}
