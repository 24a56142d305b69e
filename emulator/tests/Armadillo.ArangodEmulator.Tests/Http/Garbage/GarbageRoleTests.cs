using System.Text;
using Armadillo.ArangodEmulator.Tests.Agency;
using Armadillo.ArangodEmulator.Tests.Processes;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.ArangodEmulator.Tests.Http.Garbage;

[Slow]
public sealed class SingleServerGarbageTests(SingleServerGarbageTests.Server server) : GarbageTests, IClassFixture<SingleServerGarbageTests.Server>
{
    protected override int Port => server.Port;

    protected override (string Method, string Path) Json => ("POST", "/_api/collection");

    internal override EmulatorProcess Process => server.Process;

    [Fact]
    public async Task Random_bytes_and_thousands_of_dropped_connections_leave_nothing_behind()
    {
        // The first rounds pay for pools, buffers and compiled code; only what grows after them is a leak.
        await StormAsync(1);
        var before = await SettledAsync();
        await StormAsync(2);
        await StormAsync(3);

        // What has been dropped is taken away a little later; a leak stays.
        await Eventually.True(() => ProcessResources.Of(Process.Id).Descriptors <= before.Descriptors + 8);
        var after = await SettledAsync();
        Assert.True(after.ResidentKilobytes <= before.ResidentKilobytes + (24 << 10), $"{before} became {after}");
        await AssertWellAsync();
    }

    private async Task StormAsync(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 10; round++)
        {
            await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => DropAsync()));
        }

        for (var i = 0; i < 100; i++)
        {
            var bytes = new byte[random.Next(1, 3000)];
            random.NextBytes(bytes);
            if (i % 2 == 0)
            {
                Encoding.ASCII.GetBytes("GET /").CopyTo(bytes.AsSpan(0, Math.Min(5, bytes.Length)));
            }

            Assert.DoesNotContain(500, await RawConnection.ExchangeAsync(Port, bytes, endSending: true));
        }
    }

    private async Task DropAsync()
    {
        using var connection = await RawConnection.OpenAsync(Port);
        await connection.TrySendAsync("GET /_api/ver");
        connection.Reset();
    }

    /// <summary>The figures once they stand still: what has been dropped is taken away a little later.</summary>
    private async Task<ProcessResources> SettledAsync()
    {
        var last = ProcessResources.Of(Process.Id);
        for (var still = 0; still < 5;)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System);
            var now = ProcessResources.Of(Process.Id);
            still = now.Descriptors == last.Descriptors ? still + 1 : 0;
            last = now;
        }

        return last;
    }

    public sealed class Server() : GarbageServer("--server.authentication", "false");
}

[Slow]
public sealed class AgentGarbageTests(AgentGarbageTests.Server server) : GarbageTests, IClassFixture<AgentGarbageTests.Server>
{
    protected override int Port => server.Port;

    protected override (string Method, string Path) Json => ("POST", "/_api/agency/read");

    internal override EmulatorProcess Process => server.Process;

    public sealed class Server() : GarbageServer("--server.authentication", "false", "--agency.activate", "true");
}

/// <summary>One server for all tests of a class.</summary>
public abstract class GarbageServer(params string[] options) : IAsyncLifetime
{
    private SingleServer? _server;

    public int Port => _server!.Port;

    internal EmulatorProcess Process => _server!.Process;

    public async Task InitializeAsync() => _server = await SingleServer.ReadyAsync(options);

    public async Task DisposeAsync() => await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
}
