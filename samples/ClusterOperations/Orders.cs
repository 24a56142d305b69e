using System.Text.Json.Nodes;

namespace ClusterOperations;

/// <summary>A shop that keeps taking orders, whatever happens to its database, and counts those that were acknowledged.</summary>
public sealed class Orders : IAsyncDisposable
{
    private readonly ArangoCluster _cluster;
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _first = new();
    private readonly Task<int> _taking;

    private Orders(ArangoCluster cluster)
    {
        _cluster = cluster;
        _taking = TakeAsync();
    }

    /// <summary>Creates the collection and takes the first order.</summary>
    public static async Task<Orders> OpenAsync(ArangoCluster cluster)
    {
        var collection = new JsonObject { ["name"] = "orders", ["numberOfShards"] = 3, ["replicationFactor"] = 2 };
        var created = await cluster.Coordinators[0].SendAsync(HttpMethod.Post, "/_api/collection", collection);
        Assert.True(created.IsSuccess, created.ToString());
        await cluster.WaitUntilInSyncAsync("orders");
        var orders = new Orders(cluster);
        await orders._first.Task;
        return orders;
    }

    /// <summary>Stops taking orders and compares the acknowledged ones with those in the database.</summary>
    public async Task<int> CloseAndVerifyAsync()
    {
        await _closing.CancelAsync();
        var taken = await _taking;
        var stored = (await _cluster.Coordinators[0].GetAsync("/_api/collection/orders/count"))["count"]!.GetValue<int>();
        Assert.Equal(taken, stored);
        return stored;
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _taking;
        await _cluster.Coordinators[0].SendAsync(HttpMethod.Delete, "/_api/collection/orders");
    }

    private async Task<int> TakeAsync()
    {
        var taken = 0;
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                var coordinator = _cluster.Coordinators.First(server => server.State == InstanceState.Running);
                var answer = await coordinator.SendAsync(HttpMethod.Post, "/_api/document/orders", new JsonObject { ["_key"] = $"{taken}" });

                // 409: it was stored before, and only the answer got lost.
                if (answer.IsSuccess || answer.Status == 409)
                {
                    taken++;
                    _first.TrySetResult();
                }
            }
            catch (ArangoRequestException)
            {
                // The coordinator has just stopped; the order is sent again.
            }

            await Task.Delay(5);
        }

        return taken;
    }
}
