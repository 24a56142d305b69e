using System.Buffers.Text;
using System.Runtime.Versioning;

namespace Armadillo.Testing.Native;

/// <summary>What /proc/&lt;pid&gt;/stat says about one process (proc(5)).</summary>
[SupportedOSPlatform("linux")]
internal readonly record struct ProcStat(int Pid, int ParentPid, int Session, char State, int Nice, int ThreadCount, long StartTicks)
{
    /// <summary>USER_HZ is 100 on every architecture that .NET supports.</summary>
    private const int MillisecondsPerTick = 10;

    /// <summary>A zombie is still listed but no longer runs. A process whose main thread has ended looks like one while other threads run.</summary>
    internal bool IsAlive => State is not ('X' or 'x') && (State != 'Z' || ThreadCount > 1);

    /// <summary>CPU time of the process, and of the children that it has waited for.</summary>
    internal TimeSpan ProcessorTime { get; init; }

    /// <summary>CPU time of the process alone.</summary>
    internal TimeSpan OwnProcessorTime { get; init; }

    internal static bool TryRead(int pid, out ProcStat stat)
    {
        Span<byte> buffer = stackalloc byte[1024];
        var length = ProcFile.Read(pid, "stat"u8, buffer);
        stat = default;
        return length > 0 && TryParse(buffer[..length], pid, out stat);
    }

    /// <summary>Whether the process still runs, not another one with the same PID.</summary>
    internal static bool IsRunning(int pid, long startTicks) =>
        TryRead(pid, out var stat) && stat.StartTicks == startTicks && stat.IsAlive;

    internal static bool TryParse(ReadOnlySpan<byte> line, int pid, out ProcStat stat)
    {
        stat = default;

        // The name in parentheses may hold anything, parentheses and spaces included: fields count from the last one.
        var end = line.LastIndexOf((byte)')');
        if (end < 0 || end + 2 >= line.Length)
        {
            return false;
        }

        var rest = line[(end + 2)..];
        var state = (char)rest[0];
        Span<long> fields = stackalloc long[20];
        rest = rest[1..];
        for (var index = 1; index < fields.Length; index++)
        {
            if (rest.Length < 2 || !Utf8Parser.TryParse(rest[1..], out fields[index], out var consumed))
            {
                return false;
            }

            rest = rest[(1 + consumed)..];
        }

        stat = new ProcStat(pid, (int)fields[1], (int)fields[3], state, (int)fields[16], (int)fields[17], fields[19])
        {
            ProcessorTime = TimeSpan.FromMilliseconds((fields[11] + fields[12] + fields[13] + fields[14]) * MillisecondsPerTick),
            OwnProcessorTime = TimeSpan.FromMilliseconds((fields[11] + fields[12]) * MillisecondsPerTick),
        };
        return true;
    }
}
