using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Events;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Topologies;

/// <summary>Writes the events of a topology to the user's logger.</summary>
internal sealed partial class EventLogger(string topology, ILoggerFactory loggerFactory)
{
    private readonly ILogger _logger = new FaultTolerantLogger(loggerFactory.CreateLogger("Armadillo.Testing.Topology"));

    public void Write(LifecycleEvent lifecycleEvent)
    {
        var level = GetLevel(lifecycleEvent);
        Log(level, topology, lifecycleEvent.Instance, lifecycleEvent);
    }

    private static LogLevel GetLevel(LifecycleEvent lifecycleEvent) => lifecycleEvent switch
    {
        InstanceCrashed => LogLevel.Error,
        AlertRaised or InstanceRetried => LogLevel.Warning,
        TopologyStateChanged or FaultChanged or LinkFaultApplied or LinkFaultTookEffect or LinkHealed => LogLevel.Information,
        _ => LogLevel.Debug,
    };

    [LoggerMessage(EventId = 1, Message = "{Topology} {Instance}: {Description}")]
    private partial void Log(LogLevel level, string topology, string? instance, LifecycleEvent description);
}
