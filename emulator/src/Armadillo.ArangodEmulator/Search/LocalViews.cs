using System.Globalization;
using Armadillo.ArangodEmulator.Collections;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>The views of a single server, in its journal.</summary>
internal sealed class LocalViews(ServerContext server, string database) : IViews
{
    public List<View> List()
    {
        lock (server.Data.Gate)
        {
            return [.. server.Data.Get(database).Views.Select(static definition => new View(definition.DeepClone().AsObject()))];
        }
    }

    public Task RefreshAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<(string Id, string GloballyUniqueId)> NextIdAsync(CancellationToken cancellationToken)
    {
        lock (server.Data.Gate)
        {
            var id = $"{server.Data.Ticks.NextId()}";
            return Task.FromResult((id, CollectionProperties.CreateGloballyUniqueId(server.State.Id, id)));
        }
    }

    public Task<View?> ChangeAsync(string id, Func<View?, View?> change, CancellationToken cancellationToken)
    {
        lock (server.Data.Gate)
        {
            var owner = server.Data.Get(database);
            var present = List().Find(view => view.Id == id);
            var changed = change(present);
            if (changed is not null && changed.Name != present?.Name && owner.IsTaken(changed.Name))
            {
                throw DataError.DuplicateName();
            }

            server.Data.SetView(owner, long.Parse(id, CultureInfo.InvariantCulture), changed?.Definition);
            return Task.FromResult(changed);
        }
    }
}
