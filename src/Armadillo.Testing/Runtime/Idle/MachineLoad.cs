using System.Globalization;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Idle;

/// <summary>Says how much longer than usual the steps of an application, and the pauses between them, may be.</summary>
internal static class MachineLoad
{
    private const double MaxFactor = 8;

    /// <summary>Returns the number of runnable threads for each CPU, from 1 to 8. Only Linux reports it.</summary>
    public static double ReadFactor()
    {
        var text = HostPlatform.IsLinux ? FileErrors.ReadOr("", static () => File.ReadAllText("/proc/loadavg")) : "";
        if (!double.TryParse(text.Split(' ')[0], CultureInfo.InvariantCulture, out var load))
        {
            return 1;
        }

        return Math.Clamp(load / Environment.ProcessorCount, 1, MaxFactor);
    }
}
