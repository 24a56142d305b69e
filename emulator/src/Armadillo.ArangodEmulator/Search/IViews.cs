using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>Where the views of one database are stored.</summary>
internal interface IViews
{
    static IViews Of(ServerContext server, string database) =>
        server.Cluster is { } cluster ? new PlannedViews(cluster, database) : new LocalViews(server, database);

    List<View> List();

    /// <summary>Finds a view by its name or ID; null if there is none.</summary>
    View? Find(string name) => List().Find(view => view.Name == name || view.Id == name);

    /// <summary>Catches up with what other coordinators have changed.</summary>
    Task RefreshAsync(CancellationToken cancellationToken);

    Task<(string Id, string GloballyUniqueId)> NextIdAsync(CancellationToken cancellationToken);

    /// <summary>Atomically replaces a view by the result of a function, and returns that. Null stands for no view.</summary>
    Task<View?> ChangeAsync(string id, Func<View?, View?> change, CancellationToken cancellationToken);
}
