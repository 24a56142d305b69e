using System.Net;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Servers;

[Slow]
public sealed class ConnectionTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cluster_works_over_HTTP_2(bool withTls)
    {
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, Http2 = true, TlsKeyFile = withTls ? _lab.WriteCertificate() : null });

        using var answer = await cluster.Coordinators[0].HttpClient.GetAsync("/_api/version");
        await cluster.Agency.SetAsync("arango/Testing/key", "value");

        Assert.Equal(HttpVersion.Version20, answer.Version);
        Assert.Equal("value", (await cluster.Agency.ReadAsync("arango/Testing/key"))!.ToString());
        await cluster.DbServers[0].KillAsync();
        await cluster.WaitForHealthAsync(cluster.DbServers[0], ServerHealth.Failed);
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Process)]
    public async Task A_cluster_listens_on_another_address()
    {
        await using var cluster = await _lab.Starter.StartAsync(Lab.Cluster with { Agents = 1, ListenAddress = "127.0.0.2" });

        Assert.All(cluster.Servers, server => Assert.Equal("127.0.0.2", server.Endpoint.Host));
        await cluster.Agency.SetAsync("arango/Testing/key", "value");
        await Assert.ThrowsAsync<HttpRequestException>(() => new HttpClient().GetAsync(new UriBuilder(cluster.Coordinators[0].Endpoint) { Host = "127.0.0.1" }.Uri));
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Process)]
    public async Task Servers_can_be_reached_over_Unix_sockets()
    {
        await using var arango = await _lab.Starter.StartAsync(Lab.Agency with { Agents = 3, UnixSockets = true });

        await arango.Agency.SetAsync("testing/key", "value");
        using var answer = await arango.Agents[1].HttpClient.GetAsync("/_api/version");

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);

        // The kernel lists one line for the socket that listens and one for each connection.
        var path = Path.Combine(arango.Agents[1].Instance.Directories.Root, "arangod.sock");
        Assert.True(File.ReadLines("/proc/net/unix").Count(line => line.EndsWith(path, StringComparison.Ordinal)) > 1);
        await arango.Agents[1].RestartAsync();
        Assert.Equal("value", (await arango.Agency.ReadAsync("testing/key"))!.ToString());
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Enterprise)]
    [Trait(Needs.Trait, Needs.Process)]
    public async Task Encrypted_data_can_only_be_read_with_its_key()
    {
        // The emulator checks the key. The property EncryptionKeyFile would skip the test there, because nothing is encrypted.
        var options = StartupOptions.None.With("rocksdb.encryption-keyfile", _lab.Write("key", new string('a', 32)));
        await using var single = await _lab.Starter.StartAsync(Lab.SingleServer with { Options = options });
        await single.Server.RestartAsync();

        var crash = await Assert.ThrowsAsync<InstanceCrashedException>(
            () => single.Server.RestartAsync(StartupOptions.None.With("rocksdb.encryption-keyfile", _lab.Write("other", new string('b', 32)))));

        Assert.Contains("encryption", crash.Message, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task The_error_for_VelocyStream_names_the_version_that_removed_it()
    {
        var byEndpoint = await Assert.ThrowsAsync<SpecException>(() => _lab.PlanAsync(Lab.SingleServer with { Options = StartupOptions.None.With("server.endpoint", "vst+tcp://127.0.0.1:1") }));
        var byOption = await Assert.ThrowsAsync<SpecException>(() => _lab.PlanAsync(Lab.SingleServer with { Options = StartupOptions.None.With("vst.maxsize", "1") }));

        Assert.Contains("arangod 3.12 removed", byEndpoint.Message, StringComparison.Ordinal);
        Assert.Equal(byEndpoint.Problems, byOption.Problems);
    }
}
