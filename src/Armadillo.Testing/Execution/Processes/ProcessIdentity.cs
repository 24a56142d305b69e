using System.ComponentModel;
using System.Globalization;

namespace Armadillo.Testing.Diagnostics;

/// <summary>Identifies a process by PID and start time, because the kernel reuses PIDs.</summary>
/// <param name="Pid">The process ID.</param>
/// <param name="StartTicks">The start time as the system counts it: on Linux, clock ticks since boot (proc(5), stat field 22).</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ProcessIdentity(int Pid, long StartTicks)
{
    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"pid {Pid}");
}
