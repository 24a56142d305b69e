using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.Chaos;
using Etcd;

namespace ChaosRuns;

public sealed class EtcdTests(EtcdCluster etcd, ITestOutputHelper output) : IClassFixture<EtcdCluster>
{
    [Fact]
    public async Task Default_reads_are_linearizable()
    {
        var report = await RunAsync(serializable: false);

        output.WriteLine(report.ToString());
    }

    [Fact]
    public async Task Serializable_reads_are_stale_on_a_member_that_is_cut_off()
    {
        var report = await ShortRun.FindViolationAsync(() => RunAsync(serializable: true), output);

        Assert.Contains(": read ", report.Evidence[^1], StringComparison.Ordinal);
    }

    private static byte[] Encode(string text) => Encoding.UTF8.GetBytes(text);

    private Task<ChaosReport> RunAsync(bool serializable) => Chaos.On(etcd.Topology)
        .With(Nemesis.Partition(Target.Leader).UntilFailover(), Nemesis.Kill(Target.Minority))
        .Run(Workload.Register((client, key, token) => ReadAsync(client, key, serializable, token), WriteAsync, CompareAndSetAsync))
        .CheckAsync(ShortRun.Duration, ShortRun.Options);

    private async Task<string?> ReadAsync(ChaosClient client, string key, bool serializable, CancellationToken token)
    {
        var response = await PostAsync(client, "range", new { key = Encode(key), serializable }, token);
        return (string?)response["kvs"]?[0]?["value"] is { } value ? Encoding.UTF8.GetString(Convert.FromBase64String(value)) : null;
    }

    private Task WriteAsync(ChaosClient client, string key, string value, CancellationToken token) =>
        PostAsync(client, "put", new { key = Encode(key), value = Encode(value) }, token);

    private async Task<bool> CompareAndSetAsync(ChaosClient client, string key, string expected, string value, CancellationToken token)
    {
        var transaction = new
        {
            compare = new[] { new { key = Encode(key), target = "VALUE", value = Encode(expected) } },
            success = new[] { new { requestPut = new { key = Encode(key), value = Encode(value) } } },
        };
        return (bool?)(await PostAsync(client, "txn", transaction, token))["succeeded"] == true;
    }

    /// <summary>Each client stays with one member, so that some of them talk to one that is cut off.</summary>
    private async Task<JsonNode> PostAsync(ChaosClient client, string method, object request, CancellationToken token)
    {
        using var response = await client.Pick(etcd.Topology.Instances).HttpClient.PostAsJsonAsync($"/v3/kv/{method}", request, token);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>(token))!;
    }
}
