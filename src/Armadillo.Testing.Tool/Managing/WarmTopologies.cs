using System.Globalization;
using Armadillo.Testing.Standby;

namespace Armadillo.Testing.Tool.Managing;

/// <summary>The topologies that wait for the next run of their tests (Tests:KeepWarm).</summary>
internal static class WarmTopologies
{
    /// <summary>Prints them with their servers.</summary>
    /// <returns>Whether there was one.</returns>
    public static bool Print()
    {
        var entries = WarmEntry.List();
        foreach (var entry in entries)
        {
            Console.WriteLine($"{entry.Name}: {entry.ServerDescription}, waits until {entry.Until.ToLocalTime():HH:mm:ss} for the next run of the tests in {entry.Project}, pid {entry.Guardian.Pid}");
            var servers = entry.Servers.Select(server => (server.Name, $"pid {server.Process.Pid}"));
            foreach (var (name, identity) in servers.Concat(
                entry.Containers?.Ids.Select(container => (container.Key, $"container {container.Value[..12]}")) ?? []))
            {
                var state = entry.CompletedServers.Contains(name) ? "Ended" : "Waiting";
                var address = entry.Ports[name].Select(port => $"127.0.0.1:{port.Value}").FirstOrDefault("");
                Console.WriteLine($"  {name,-16} {state,-10} {address,-16} {identity}");
            }
        }

        return entries.Count > 0;
    }

    /// <summary>Ends those with a name or pid, or all.</summary>
    /// <returns>Whether there was one.</returns>
    public static async Task<bool> StopAsync(string? name, CancellationToken cancellationToken)
    {
        var entries = WarmEntry.List()
            .Where(entry => name is null || entry.Name == name || entry.Guardian.Pid.ToString(CultureInfo.InvariantCulture) == name)
            .ToList();
        entries.ForEach(entry => entry.End());
        await Task.WhenAll(entries.Select(entry => entry.WaitUntilEndedAsync(cancellationToken)));
        return entries.Count > 0;
    }
}
