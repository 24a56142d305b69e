using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.Idle;

namespace Armadillo.Testing.ArangoDb.Idle;

/// <summary>Watches the transactions and collections of single servers or a cluster. Collections are read only after a write.</summary>
internal sealed class DataProbe(ArangoTopology arango) : ActivityProbe
{
    private readonly Dictionary<ArangoServer, ServerView> _views = [];

    public override async Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        // On an existing deployment, the work of others would keep the wait from ending.
        if (arango.IsDeployment)
        {
            return;
        }

        var servers = arango.Servers.Where(server => server.Role == arango.Spec.EntryPointRole && server.State == InstanceState.Running);
        foreach (var server in arango is ArangoCluster ? servers.Take(1) : servers)
        {
            var lists = OpenTransactions.ListOwners(arango, server)
                .Select(owner => new OpenTransactions(owner).ListAsync(cancellationToken));
            foreach (var id in (await Task.WhenAll(lists).ConfigureAwait(false)).SelectMany(ids => ids))
            {
                if (arango.AbandonedTransactions?.Contains(id) != true)
                {
                    sample.AddOpenTransaction(id);
                }
            }

            var position = await WritePosition.ReadAsync(arango, server, cancellationToken).ConfigureAwait(false);
            if (!_views.TryGetValue(server, out var view) || position is null || position != view.Position)
            {
                var collections = await ReadCollectionsAsync(server, view?.Collections ?? [], cancellationToken).ConfigureAwait(false);
                view = _views[server] = new ServerView(position, collections);
            }

            sample.AddProgress($"the collections of {server.Name}", string.Join(", ", view.Collections.Keys.Order(StringComparer.Ordinal)));
            foreach (var collection in view.Collections.Values)
            {
                collection.Keys.AddTo(sample);
            }
        }
    }

    private async Task<Dictionary<string, CollectionView>> ReadCollectionsAsync(
        ArangoServer server, Dictionary<string, CollectionView> before, CancellationToken cancellationToken)
    {
        var collections = new Dictionary<string, CollectionView>();
        foreach (var database in await DatabaseClient.ListAsync(server, cancellationToken).ConfigureAwait(false))
        {
            var names = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
            foreach (var collection in names.Where(collection => database.IsTracked(collection, arango.Exclusions)))
            {
                var name = database.Qualify(collection);
                var previous = before.GetValueOrDefault(name);
                var checksum = await database.GetChecksumAsync(collection, cancellationToken).ConfigureAwait(false);
                var keys = previous?.Keys ?? new WrittenKeys($"collection {name} on {server.Name}", collection);

                // Most collections do not change during a wait, and their keys are never read.
                if (previous is not null && checksum != previous.Checksum)
                {
                    keys.Update(await database.ReadRevisionsAsync(collection, cancellationToken).ConfigureAwait(false));
                }

                collections[name] = new CollectionView(checksum, keys);
            }
        }

        return collections;
    }

    private sealed record ServerView(WritePosition? Position, Dictionary<string, CollectionView> Collections);

    private sealed record CollectionView(string Checksum, WrittenKeys Keys);
}
