using Armadillo.Testing.Native;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Faults;

/// <summary>A killed or suspended instance. Create it before the signal is sent, while the instance still has its connections.</summary>
/// <param name="instance">The instance.</param>
/// <param name="instances">Those of its topology.</param>
/// <param name="healAsync">Starts or resumes it.</param>
internal sealed class ProcessFault(Instance instance, IReadOnlyList<Instance> instances, Func<CancellationToken, Task> healAsync)
    : AppliedFault
{
    private readonly Lock _lock = new();
    private (int Connections, long Bytes) _affected = Measure(instance);
    private int _runningCount;

    /// <summary>Over when the instance runs again, also if it stops later.</summary>
    public override bool IsOver => instance.Parts.RunningCount != _runningCount || !instances.Contains(instance);

    /// <summary>Called when the signal has had its effect.</summary>
    public void Begin() => _runningCount = instance.Parts.RunningCount;

    public override (int Connections, long Bytes) CountAffected()
    {
        // Connections and requests pile up in front of a suspended process.
        var (connections, bytes) = !IsOver && instance.State == InstanceState.Suspended ? Measure(instance) : default;
        lock (_lock)
        {
            return _affected = (Math.Max(connections, _affected.Connections), Math.Max(bytes, _affected.Bytes));
        }
    }

    public override Task HealAsync(CancellationToken cancellationToken)
    {
        _ = CountAffected();
        return healAsync(cancellationToken);
    }

    private static (int Connections, long Bytes) Measure(Instance instance)
    {
        var ports = instance.Plan.Allocation.Ports.Select(port => port.Value).ToHashSet();
        var sockets = FileErrors.ReadOr<List<TcpSocket>>([], () => HostPlatform.IsLinux && ports.Count > 0
            ? [.. TcpTable.ReadEstablished().Where(socket => ports.Contains(socket.Local.Port))]
            : []);
        return (sockets.Count, sockets.Sum(socket => socket.UnreadBytes));
    }
}
