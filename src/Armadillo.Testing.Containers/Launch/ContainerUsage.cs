using Armadillo.Testing.Containers.Engines;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Asks the engine for the resource usage of a container.</summary>
internal static class ContainerUsage
{
    /// <summary>Names of the file cache in both versions of control groups. The kernel frees it when memory runs low.</summary>
    private static readonly string[] FileCacheKeys = ["total_inactive_file", "inactive_file"];

    internal static async Task<ProcessUsage?> MeasureAsync(
        IContainerOperations containers, string id, bool withNetwork, CancellationToken cancellationToken)
    {
        var receiver = new StatsReceiver();
        try
        {
            await containers.GetContainerStatsAsync(id, new ContainerStatsParameters { Stream = false, OneShot = true }, receiver, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (EngineError.IsEngineError(e))
        {
            // The container has ended, or the engine is overloaded.
            return null;
        }

        if (receiver.Value is not { MemoryStats: { Usage: > 0 } memory, CPUStats.CPUUsage: { } cpuUsage })
        {
            return null;
        }

        var fileCacheBytes = FileCacheKeys.Select(name => memory.Stats?.TryGetValue(name, out var bytes) == true ? bytes : 0).Max();
        var interfaces = withNetwork && receiver.Value.Networks is { Count: > 0 } networks ? networks.Values : null;
        return new ProcessUsage((long)(memory.Usage - fileCacheBytes), TimeSpan.FromMicroseconds(cpuUsage.TotalUsage / 1000d))
        {
            PeakMemoryBytes = memory.MaxUsage > 0 ? (long)memory.MaxUsage : null,
            ThreadCount = receiver.Value.PidsStats is { Current: > 0 } threads ? (int)threads.Current : null,
            BytesRead = SumDiskBytes(receiver.Value, "read"),
            BytesWritten = SumDiskBytes(receiver.Value, "write"),
            BytesSent = interfaces?.Sum(counters => (long)counters.TxBytes),
            BytesReceived = interfaces?.Sum(counters => (long)counters.RxBytes),
        };
    }

    private static long? SumDiskBytes(ContainerStatsResponse usage, string operation) =>
        usage.BlkioStats?.IoServiceBytesRecursive is { Count: > 0 } entries
            ? entries.Where(entry => operation.Equals(entry.Op, StringComparison.OrdinalIgnoreCase)).Sum(entry => (long)entry.Value)
            : null;

    /// <summary>Receives the one value that the request reports.</summary>
    private sealed class StatsReceiver : IProgress<ContainerStatsResponse>
    {
        public ContainerStatsResponse? Value { get; private set; }

        public void Report(ContainerStatsResponse value) => Value = value;
    }
}
