using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>The resource usage of containers, as metrics and alerts.</summary>
public sealed class MeasurementTests : ContainerTest
{
    private static readonly string LargeCommand = $"SET key {new string('x', 50_000)}";

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_with_its_own_network_counts_closed_connections()
    {
        await using var topology = await Starter.StartAsync(new ServerSpec { Name = "store", Container = new(RedisImage, port: 6379) });
        var before = (await topology["store"].MeasureAsync())!;

        Assert.Equal("+OK", await AskRedisAsync(topology["store"].Address, LargeCommand));

        var change = (await topology["store"].MeasureAsync())!.Subtract(before);
        Assert.True(change.BytesReceived > LargeCommand.Length, $"{change}");
        Assert.InRange(change.BytesSent!.Value, "+OK".Length, LargeCommand.Length);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_on_the_hosts_network_counts_its_own_connections()
    {
        await using var topology = await Starter.StartAsync(new ServerSpec
        {
            Name = "store",
            Container = new(RedisImage) { Network = ContainerNetwork.Host },
            Arguments = ["--port", "{port}", "--bind", "127.0.0.1"],
        });
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(topology["store"].Address));
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(LargeCommand + "\r\n"));
        await client.GetStream().ReadExactlyAsync(new byte["+OK\r\n".Length]);

        var usage = (await topology["store"].MeasureAsync())!;

        Assert.Equal("+OK\r\n".Length, usage.BytesSent);
        Assert.Equal(LargeCommand.Length + 2, usage.BytesReceived);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task The_traffic_of_a_shared_network_namespace_is_not_attributed_to_a_container()
    {
        await using var topology = await Starter.StartAsync(new ServerSpec
        {
            Name = "store",
            Container = new(RedisImage) { Network = ContainerNetwork.SharedNamespace },
            Arguments = ["--port", "{port}"],
        });

        var usage = (await topology["store"].MeasureAsync())!;

        Assert.Null(usage.BytesSent);
        Assert.Null(usage.BytesReceived);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task Reaching_resource_limits_raises_alerts_and_usage_is_measured()
    {
        await using var services = new ServiceCollection().AddArmadillo(options =>
        {
            options.RootDirectory = Root;
            options.Lifecycle.MeasurementInterval = TimeSpan.FromMilliseconds(200);
        }).BuildServiceProvider();
        var measured = new HashSet<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name is "armadillo.instance.memory" or "armadillo.instance.processors")
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Add(instrument, value, tags));
        listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Add(instrument, value, tags));
        listener.Start();

        // tail keeps what it has read until its input ends.
        var greedy = Shell("{ head -c 258000000 /dev/zero; sleep 1000; } | tail -c 258000000 & while :; do :; done").ToInstanceSpec();
        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(new TopologySpec
        {
            Name = "greedy",
            Instances = [greedy with { Name = "greedy", Container = new(RedisImage) { MemoryBytes = 256 << 20, Processors = 0.2 } }],
        });

        foreach (var kind in new[] { AlertKind.MemoryLimit, AlertKind.ProcessorLimit })
        {
            await topology.WaitAsync(Condition.When($"{kind}", (_, _) => ValueTask.FromResult((topology.Events.Events.OfType<AlertRaised>().Any(alert => alert.Alert == kind), "none"))), TimeSpan.FromMinutes(1));
        }

        Assert.Equal(["armadillo.instance.memory of greedy", "armadillo.instance.processors of greedy"], measured.Order());

        void Add(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            foreach (var tag in tags)
            {
                // Other tests run at the same time.
                if (tag is { Key: "armadillo.instance", Value: "greedy" } && value > 0)
                {
                    lock (measured)
                    {
                        measured.Add($"{instrument.Name} of {tag.Value}");
                    }
                }
            }
        }
    }
}
