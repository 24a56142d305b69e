using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>The resource usage of containers, as metrics and alerts.</summary>
public sealed class MeasurementTests : ContainerTest
{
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
