using System.Diagnostics;
using System.Globalization;
using System.Runtime.Versioning;
using System.Text;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;

namespace Armadillo.Testing;

/// <summary>
/// The resource usage of a running server. Values that the system or the container engine does not report are <see langword="null"/>.
/// </summary>
/// <param name="MemoryBytes">Memory in use.</param>
/// <param name="ProcessorTime">CPU time since its launch.</param>
public sealed record ProcessUsage(long MemoryBytes, TimeSpan ProcessorTime)
{
    /// <summary>The server's peak memory usage since its launch.</summary>
    public long? PeakMemoryBytes { get; init; }

    /// <summary>Resident memory that is not backed by files, such as heap and stacks.</summary>
    public long? PrivateMemoryBytes { get; init; }

    /// <summary>The number of threads.</summary>
    public int? ThreadCount { get; init; }

    /// <summary>The number of open files, sockets and other descriptors.</summary>
    public int? DescriptorCount { get; init; }

    /// <summary>The number of bytes read from disk since the launch.</summary>
    public long? BytesRead { get; init; }

    /// <summary>The number of bytes written to disk since the launch.</summary>
    public long? BytesWritten { get; init; }

    /// <summary>The number of bytes sent over the network since the launch. For a process, this is a lower bound.</summary>
    /// <remarks>
    /// <para>
    /// For a process on Linux, or a container on the host's network, this is the TCP payload of the server and its descendants. Linux
    /// discards the count of a connection when it closes, so each connection counts up to the last call of
    /// <see cref="Instance.MeasureAsync(CancellationToken)"/> that found it open. A connection that opens and closes between two calls is
    /// missing. So are UDP, Unix sockets, and descendants that belong to another network namespace or that the user may not inspect.
    /// </para>
    /// <para>
    /// For a container with a network namespace of its own, this is the engine's count of all packets, including their headers.
    /// </para>
    /// <para>
    /// The value is <see langword="null"/> for containers that share another network namespace, for processes that the user may not
    /// inspect, and for processes on other systems or on Linux before 4.19.
    /// </para>
    /// </remarks>
    public long? BytesSent { get; init; }

    /// <summary>The number of bytes received over the network since the launch, counted like <see cref="BytesSent"/>.</summary>
    public long? BytesReceived { get; init; }

    /// <summary>The number of TCP sockets by state, for example <c>ESTABLISHED</c>. Empty where the system does not show them.</summary>
    public IReadOnlyDictionary<string, int> Sockets { get; init; } = new Dictionary<string, int>();

    /// <summary>Returns the difference from an earlier measurement of the same process. A value that has decreased is negative.</summary>
    /// <param name="earlier">The earlier measurement.</param>
    public ProcessUsage Subtract(ProcessUsage earlier)
    {
        ArgumentNullException.ThrowIfNull(earlier);
        return new ProcessUsage(MemoryBytes - earlier.MemoryBytes, ProcessorTime - earlier.ProcessorTime)
        {
            PeakMemoryBytes = PeakMemoryBytes - earlier.PeakMemoryBytes,
            PrivateMemoryBytes = PrivateMemoryBytes - earlier.PrivateMemoryBytes,
            ThreadCount = ThreadCount - earlier.ThreadCount,
            DescriptorCount = DescriptorCount - earlier.DescriptorCount,
            BytesRead = BytesRead - earlier.BytesRead,
            BytesWritten = BytesWritten - earlier.BytesWritten,
            BytesSent = BytesSent - earlier.BytesSent,
            BytesReceived = BytesReceived - earlier.BytesReceived,
            Sockets = Sockets.Keys.Union(earlier.Sockets.Keys).ToDictionary(state => state, state => Sockets.GetValueOrDefault(state) - earlier.Sockets.GetValueOrDefault(state)),
        };
    }

    /// <summary>Measures a process; <see langword="null"/> when it has exited, even if its PID has been reused.</summary>
    internal static ProcessUsage? Measure(ProcessIdentity identity, bool withSockets) =>
        Measure(identity.Pid, withSockets) is { } usage && (!HostPlatform.IsLinux || ProcStat.IsRunning(identity.Pid, identity.StartTicks)) ? usage : null;

    internal static ProcessUsage? Measure(int pid, bool withSockets)
    {
        // A container in another machine has no ID here, and some systems have a process 0.
        if (pid <= 0)
        {
            return null;
        }

        try
        {
            if (HostPlatform.IsLinux)
            {
                return MeasureOnLinux(pid, withSockets);
            }

            using var process = Process.GetProcessById(pid);
            return new ProcessUsage(process.WorkingSet64, process.TotalProcessorTime) { ThreadCount = process.Threads.Count };
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or System.ComponentModel.Win32Exception or IOException or UnauthorizedAccessException)
        {
            // It has exited.
            return null;
        }
    }

    /// <summary>Does without <see cref="Process"/>, which reads a file for each thread.</summary>
    [SupportedOSPlatform("linux")]
    private static ProcessUsage? MeasureOnLinux(int pid, bool withSockets)
    {
        var status = ReadFields(pid, "status"u8);
        if (!ProcStat.TryRead(pid, out var stat))
        {
            return null;
        }

        var disk = ReadFields(pid, "io"u8);
        var descriptorCount = CountDescriptors(pid);
        return new ProcessUsage(status.GetValueOrDefault("VmRSS") * 1024, stat.OwnProcessorTime)
        {
            PeakMemoryBytes = status.GetValueOrDefault("VmHWM") * 1024,
            PrivateMemoryBytes = status.GetValueOrDefault("RssAnon") * 1024,
            ThreadCount = (int)status.GetValueOrDefault("Threads"),
            DescriptorCount = descriptorCount,
            BytesRead = disk.TryGetValue("read_bytes", out var read) ? read : null,
            BytesWritten = disk.TryGetValue("write_bytes", out var written) ? written : null,
            Sockets = withSockets && descriptorCount is not null ? TcpTable.CountStates(pid) : [],
        };
    }

    /// <summary>Returns <see langword="null"/> when only root may see them, as for programs with file capabilities.</summary>
    private static int? CountDescriptors(int pid)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/fd")).Count();
        }
        catch (UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Reads a file below <c>/proc/PID</c> that has lines of the form <c>Name: 123 kB</c>.</summary>
    [SupportedOSPlatform("linux")]
    private static Dictionary<string, long> ReadFields(int pid, ReadOnlySpan<byte> fileName)
    {
        // The status lists all groups of the user before the memory.
        Span<byte> buffer = stackalloc byte[8 * 1024];
        int length;
        while ((length = ProcFile.Read(pid, fileName, buffer)) == buffer.Length)
        {
            buffer = new byte[buffer.Length * 4];
        }

        var fields = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var line in Encoding.ASCII.GetString(buffer[..Math.Max(0, length)]).Split('\n'))
        {
            if (line.Split(':', 2) is [var name, var value] && long.TryParse(value.Replace("kB", "", StringComparison.Ordinal).Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                fields[name] = number;
            }
        }

        return fields;
    }
}
