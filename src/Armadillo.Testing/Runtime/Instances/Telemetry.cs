using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Armadillo.Testing.Instances;

/// <summary>
/// Traces and metrics under the name <c>Armadillo.Testing</c>, for any OpenTelemetry exporter:
/// <c>AddSource("Armadillo.Testing")</c> and <c>AddMeter("Armadillo.Testing")</c>.
/// </summary>
internal static class Telemetry
{
    private const string Name = "Armadillo.Testing";
    private static readonly ActivitySource Source = new(Name);
    private static readonly Meter Meter = new(Name);
    private static readonly Histogram<double> InstanceStart = Meter.CreateHistogram<double>("armadillo.instance.start.duration", "s", "From launch to readiness.");
    private static readonly Histogram<double> TopologyStart = Meter.CreateHistogram<double>("armadillo.topology.start.duration", "s", "From the first launch until the whole topology is ready.");
    private static readonly Histogram<double> TopologyStop = Meter.CreateHistogram<double>("armadillo.topology.stop.duration", "s", "From the first stop request to the last exit.");
    private static readonly Histogram<double> InstanceStop = Meter.CreateHistogram<double>("armadillo.instance.stop.duration", "s", "From the request to stop to the exit.");
    private static readonly Gauge<long> Memory = Meter.CreateGauge<long>("armadillo.instance.memory", "By", "Memory in use.");
    private static readonly Gauge<double> Processors = Meter.CreateGauge<double>("armadillo.instance.processors", "{processor}", "Processors in use.");
    private static readonly Counter<long> Restarts = Meter.CreateCounter<long>("armadillo.instance.restarts", "{restart}", "Automatic restarts and start retries.");
    private static readonly Counter<long> CrashCount = Meter.CreateCounter<long>("armadillo.instance.crashes", "{crash}", "Exits that nobody requested.");
    private static readonly Counter<long> HealthChecks = Meter.CreateCounter<long>("armadillo.health.checks", "{check}", "Health checks of instances.");

    public static Activity? TraceTopologyStart(string topology) => Source.StartActivity("topology start")?.SetTag("armadillo.topology", topology);

    public static Activity? TraceTopologyStop(string topology) => Source.StartActivity("topology stop")?.SetTag("armadillo.topology", topology);

    public static Activity? TraceInstanceStart(string topology, Instance instance) => AddTags(Source.StartActivity("instance start"), topology, instance);

    public static Activity? TraceInstanceStop(string topology, Instance instance) => AddTags(Source.StartActivity("instance stop"), topology, instance);

    public static void RecordInstanceStart(string topology, Instance instance, TimeSpan duration) => InstanceStart.Record(duration.TotalSeconds, CreateTags(topology, instance));

    public static void RecordInstanceStop(string topology, Instance instance, TimeSpan duration) => InstanceStop.Record(duration.TotalSeconds, CreateTags(topology, instance));

    /// <summary>Whether memory and processor use are exported.</summary>
    public static bool IsResourceUsageObserved => Memory.Enabled || Processors.Enabled;

    public static void RecordInstanceUsage(string topology, Instance instance, long memory, double processors)
    {
        // Two instances of a role must not overwrite each other's value.
        var tags = CreateTags(topology, instance);
        tags.Add("armadillo.instance", instance.Name);
        Memory.Record(memory, tags);
        Processors.Record(processors, tags);
    }

    public static void RecordInstanceRestart(string topology, Instance instance) => Restarts.Add(1, CreateTags(topology, instance));

    public static void RecordInstanceCrash(string topology, Instance instance) => CrashCount.Add(1, CreateTags(topology, instance));

    public static void RecordHealthCheck(string topology, Instance instance, bool healthy)
    {
        var tags = CreateTags(topology, instance);
        tags.Add("armadillo.healthy", healthy);
        HealthChecks.Add(1, tags);
    }

    public static void RecordTopologyStart(string topology, TimeSpan duration) => TopologyStart.Record(duration.TotalSeconds, new TagList { { "armadillo.topology", topology } });

    public static void RecordTopologyStop(string topology, TimeSpan duration) => TopologyStop.Record(duration.TotalSeconds, new TagList { { "armadillo.topology", topology } });

    private static Activity? AddTags(Activity? activity, string topology, Instance instance) => activity?
        .SetTag("armadillo.topology", topology).SetTag("armadillo.instance", instance.Name).SetTag("armadillo.role", instance.Role);

    private static TagList CreateTags(string topology, Instance instance) => new() { { "armadillo.topology", topology }, { "armadillo.role", instance.Role } };
}
