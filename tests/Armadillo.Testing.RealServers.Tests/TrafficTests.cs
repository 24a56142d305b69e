using System.Text;

namespace Armadillo.Testing.RealServers.Tests;

public sealed class TrafficTests : ServerTest
{
    [Fact]
    [Needs("redis-server", "tcpdump", "root")]
    public async Task Traffic_is_captured_until_the_capturing_instance_is_removed()
    {
        await using var topology = await Starter.StartAsync(Redis.Topology(Redis.Server()));
        var tcpdump = await topology.CaptureTrafficAsync();

        Assert.Equal("+PONG", await Redis.SendCommandAsync(topology["redis"], "PING"));
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!Read(tcpdump).Contains("+PONG\r\n", StringComparison.Ordinal))
        {
            await Task.Delay(5, limit.Token);
        }

        Assert.True((await topology.RemoveInstanceAsync(tcpdump)).IsClean);
        Assert.Equal("+OK", await Redis.SendCommandAsync(topology["redis"], "SET later unrecorded"));

        Assert.Contains("PING\r\n", Read(tcpdump), StringComparison.Ordinal);
        Assert.DoesNotContain("unrecorded", Read(tcpdump), StringComparison.Ordinal);
    }

    private static string Read(Instance tcpdump)
    {
        using var file = new FileStream(Assert.Single(Directory.GetFiles(tcpdump.Directories.Data, "traffic.pcap*")), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var reader = new StreamReader(file, Encoding.Latin1);
        return reader.ReadToEnd();
    }
}
