using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.Chaos;
using Etcd;

namespace Examples.Readme.ChaosRun;

public sealed class EtcdTests(EtcdCluster etcd) : IClassFixture<EtcdCluster>
{
    [Fact]
    public async Task Reads_are_linearizable()
    {
        #region src/Armadillo.Testing.Chaos/README.md
        await Chaos.On(etcd.Topology)
            .With(Nemesis.Partition(Target.Leader), Nemesis.Kill(Target.Minority))
            .Run(Workload.Register(read: ReadAsync, write: WriteAsync), clients: 6)
            .CheckAsync(TimeSpan.FromSeconds(10));
        #endregion
    }

    private async Task<string?> ReadAsync(ChaosClient client, string key, CancellationToken token)
    {
        var response = await PostAsync(client, "range", new { key = Encoding.UTF8.GetBytes(key) }, token);
        return (string?)response["kvs"]?[0]?["value"] is { } value ? Encoding.UTF8.GetString(Convert.FromBase64String(value)) : null;
    }

    private Task WriteAsync(ChaosClient client, string key, string value, CancellationToken token) =>
        PostAsync(client, "put", new { key = Encoding.UTF8.GetBytes(key), value = Encoding.UTF8.GetBytes(value) }, token);

    private async Task<JsonNode> PostAsync(ChaosClient client, string method, object request, CancellationToken token)
    {
        // At full speed, the six clients and their servers would keep a CPU busy.
        await Task.Delay(TimeSpan.FromMilliseconds(50), token);
        using var response = await client.Pick(etcd.Topology.Instances).HttpClient.PostAsJsonAsync($"/v3/kv/{method}", request, token);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>(token))!;
    }
}
