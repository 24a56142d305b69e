using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.Etcd;

public sealed class Store : TopologyFixture<EtcdSpec>;

/// <summary>The kit of docs/design/writing-a-kit.md.</summary>
[Needs("etcd")]
public sealed class EtcdTests(TestKeys keys) : IClassFixture<Store>
{
    [Theory]
    [InlineData("EtcdSpec.cs")]
    [InlineData("EtcdServer.cs")]
    public void The_page_has_the_code_that_is_tested_here(string file)
    {
        var directory = GetDirectory();

        var page = File.ReadAllText(Path.Combine(directory, "../../../docs/design/writing-a-kit.md"));

        Assert.Contains($"```csharp\n{File.ReadAllText(Path.Combine(directory, file))}```", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public async Task Each_test_has_keys_of_its_own(string value)
    {
        var key = EtcdServer.Encode(keys.Prefix + "key");
        Assert.Null((await PostAsync("range", new { key }))["kvs"]);

        await PostAsync("put", new { key, value = EtcdServer.Encode(value) });

        Assert.Equal(EtcdServer.Encode(value), (string?)(await PostAsync("range", new { key }))["kvs"]![0]!["value"]);
    }

    private async Task<JsonNode> PostAsync(string operation, object content)
    {
        using var answer = await keys.Server.HttpClient.PostAsJsonAsync($"/v3/kv/{operation}", content);
        return (await answer.Content.ReadFromJsonAsync<JsonNode>())!;
    }

    private static string GetDirectory([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
