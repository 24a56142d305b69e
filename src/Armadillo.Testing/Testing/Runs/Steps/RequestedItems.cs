using System.Collections.Concurrent;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>The items that the HTTP requests of one test have created, with whichever client, and not removed again.</summary>
internal sealed class RequestedItems(Topology topology, IServiceProvider services, LeasedTest test)
{
    private readonly ConcurrentDictionary<(string Kind, string Item), bool> _items = [];

    /// <summary>Follows the requests until another test does.</summary>
    public void Watch()
    {
        var kits = services.GetServices<KitCreatedItems>().ToList();
        if (kits.Count == 0)
        {
            return;
        }

        topology.Parts.Requests.OnResponse = (sender, server, response) =>
        {
            // Some frameworks run the set-up of a class inside of its first test.
            if (ReferenceEquals(sender, test.Run.Test) && ResourceOwner.Current is not { Test: null })
            {
                kits.SelectMany(kit => kit.List(server, response)).ToList().ForEach(Note);
            }
        };
    }

    public bool Contains(string kind, string item) => _items.ContainsKey((kind, item));

    /// <summary>Forgets an item and the items in it, because other code may use their names now.</summary>
    public void Forget(string kind, string item)
    {
        _items.TryRemove((kind, item), out _);
        foreach (var inner in _items.Keys.Where(key => key.Item.StartsWith($"{item}/", StringComparison.Ordinal)))
        {
            _items.TryRemove(inner, out _);
        }
    }

    private void Note((string Kind, string Item, bool Exists) change)
    {
        if (change.Exists)
        {
            _items[(change.Kind, change.Item)] = true;
        }
        else
        {
            Forget(change.Kind, change.Item);
        }
    }
}
