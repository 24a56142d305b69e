using System.Globalization;
using System.Text;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Runs;

/// <summary>What each server used while a test ran, for the test's failure bundle.</summary>
internal sealed class ServerUsageReport(Topology topology)
{
    /// <summary>The test does not wait for the first measurement.</summary>
    private readonly Task<Dictionary<ProcessIdentity, ProcessUsage>> _usageBefore =
        Task.Run(() => Measure(topology, withSockets: false).ToDictionary(server => server.Process, server => server.Usage));

    /// <summary>One line for each server that ran before the test and still runs; <see langword="null"/> when there is none.</summary>
    public async Task<string?> DescribeAsync()
    {
        var usageBefore = await _usageBefore.ConfigureAwait(false);
        var text = new StringBuilder();
        foreach (var (name, process, usage) in Measure(topology, withSockets: true).Where(server => usageBefore.ContainsKey(server.Process)))
        {
            var change = usage.Subtract(usageBefore[process]);
            string[] parts =
            [
                $"{name,-16} processor {Format(change.ProcessorTime.TotalSeconds, "0.00 s")}",
                $"memory {Format(change.MemoryBytes / 1e6, "+0.0;-0.0;0.0")} MB (now {Format(usage.MemoryBytes / 1e6, "0 MB")})",
                $"threads {Format(change.ThreadCount, "+0;-0;0")}",
                $"descriptors {Format(change.DescriptorCount, "+0;-0;0")}",
                $"written {Format(change.BytesWritten / 1e6, "0.0 MB")}",
                $"sockets {DescribeSockets(usage)}",
            ];
            text.AppendJoin(", ", parts).AppendLine();
        }

        return text.Length == 0 ? null : text.ToString();
    }

    /// <summary>Measures the servers that run.</summary>
    public static IEnumerable<(string Name, ProcessIdentity Process, ProcessUsage Usage)> Measure(Topology topology, bool withSockets)
    {
        foreach (var instance in topology.Instances)
        {
            if (instance.LastProcess is { } process && ProcessUsage.Measure(process, withSockets) is { } usage)
            {
                yield return (instance.Name, process, usage);
            }
        }
    }

    private static string DescribeSockets(ProcessUsage usage) => usage.Sockets.Count == 0 ? "none"
        : string.Join(' ', usage.Sockets.OrderBy(state => state.Key, StringComparer.Ordinal).Select(state => $"{Format(state.Value, "0")} {state.Key}"));

    private static string Format(double? number, string format) => number?.ToString(format, CultureInfo.InvariantCulture) ?? "unknown";
}
