using System.CommandLine;
using System.Text.Json;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Native;
using Armadillo.Testing.Tool.Errors;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Tool.Managing;

/// <summary>Creates the commands for topologies that are already running.</summary>
internal static class ManagementCommands
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(300);

    public static Command CreatePs()
    {
        var command = new Command("ps", "Lists the running topologies and their servers.");
        command.SetAction(async (_, cancellationToken) =>
        {
            var pages = TopologyPageEntry.List();
            foreach (var page in pages)
            {
                Console.WriteLine($"{page.Name}: {page.ServerDescription}, pid {page.Pid}, since {page.StartedAt.ToLocalTime():HH:mm:ss}, {page.AddressWithToken}");
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                limit.CancelAfter(TimeSpan.FromSeconds(5));
                try
                {
                    foreach (var server in (await RunningTopologies.ReadAsync(page, limit.Token)).Instances)
                    {
                        Console.WriteLine($"  {server.Name,-16} {server.State,-10} {server.Address,-16} {(server.Pid is { } pid ? $"pid {pid}" : server.Exit),-12} {server.Health}");
                    }
                }
                catch (HttpRequestException e)
                {
                    Console.WriteLine($"  does not answer: {e.Message}");
                }
                catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
                {
                    Console.WriteLine("  does not answer. Is the process suspended by a debugger?");
                }
            }

            if (!WarmTopologies.Print() && pages.Count == 0)
            {
                Console.WriteLine("Nothing is running. To see what you can start: armadillo up --help");
            }
        });
        return command;
    }

    public static Command CreateLogs()
    {
        var (server, topology) = (CreateServerArgument(), CreateTopologyOption());
        var follow = new Option<bool>("--follow", "-f") { Description = "Keep printing new lines until Ctrl-C" };
        var lines = new Option<int?>("--lines", "-n") { Description = "Only so many of the last lines. Default: all that are in memory" };
        var errors = new Option<bool>("--err") { Description = "Only standard error" };
        var timestamps = new Option<bool>("--timestamps") { Description = "Prefix each line with its time in UTC" };
        var command = new Command("logs", "Prints the last log lines of a server.") { server, topology, follow, lines, errors, timestamps };
        command.SetAction(async (parseResult, cancellationToken) =>
        {
            var page = RunningTopologies.Choose(parseResult.GetValue(topology));
            var name = parseResult.GetValue(server)!;
            var lastLineTime = -1.0;
            var maxLines = parseResult.GetValue(lines) ?? int.MaxValue;
            do
            {
                var data = await RunningTopologies.ReadAsync(page, cancellationToken);
                if (data.Instances.All(instance => instance.Name != name))
                {
                    throw new ToolException($"No server is named '{name}'. There are: {string.Join(", ", data.Instances.Select(instance => instance.Name))}.");
                }

                var newLines = data.Lines.Where(line => line.Instance == name && line.At > lastLineTime && (line.IsError || !parseResult.GetValue(errors))).ToList();
                foreach (var line in newLines.TakeLast(maxLines))
                {
                    Console.WriteLine(parseResult.GetValue(timestamps) ? LogTimestamps.Prefix(line, data.StartedAt) : line.Text);
                }

                // The limit applies only to the lines that were there at first.
                maxLines = int.MaxValue;
                lastLineTime = newLines.LastOrDefault()?.At ?? lastLineTime;
                await Task.Delay(parseResult.GetValue(follow) ? _pollInterval : TimeSpan.Zero, TimeProvider.System, cancellationToken);
            }
            while (parseResult.GetValue(follow));
        });
        return command;
    }

    public static Command CreateHealth()
    {
        var topology = CreateTopologyOption();
        var server = new Argument<string?>("server") { Description = "One server. Default: all", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("health", $"Checks the health of servers now. Exit code {ToolExitCodes.Unhealthy} when one is unhealthy.") { server, topology };
        command.SetAction(async (parseResult, cancellationToken) =>
        {
            var page = RunningTopologies.Choose(parseResult.GetValue(topology));
            var all = JsonSerializer.Deserialize(await RunningTopologies.SendAsync(page, HttpMethod.Get, "health", cancellationToken), BundleJson.Default.BundleHealthArray)!;
            var name = parseResult.GetValue(server);
            var results = all.Where(result => name is null || result.Instance == name).ToList();
            if (results.Count == 0)
            {
                throw new ToolException($"No server is named '{name}'. There are: {string.Join(", ", all.Select(result => result.Instance))}.");
            }

            foreach (var result in results)
            {
                Console.WriteLine($"{result.Instance,-16} {(result.IsHealthy ? "healthy" : "UNHEALTHY"),-10} {result.Detail}");
            }

            return results.All(result => result.IsHealthy) ? ToolExitCodes.Success : ToolExitCodes.Unhealthy;
        });
        return command;
    }

    public static Command CreateAction(string action, string result, string description)
    {
        var (server, topology) = (CreateServerArgument(), CreateTopologyOption());
        var command = new Command(action, description) { server, topology };
        command.SetAction(async (parseResult, cancellationToken) =>
        {
            var name = parseResult.GetValue(server)!;
            var page = RunningTopologies.Choose(parseResult.GetValue(topology));
            await RunningTopologies.SendAsync(page, HttpMethod.Post, $"instances/{Uri.EscapeDataString(name)}/{action}", cancellationToken);
            Console.WriteLine($"{result} {name}.");
        });
        return command;
    }

    public static Command CreateStop()
    {
        var topology = CreateTopologyOption();
        var server = new Argument<string?>("server") { Description = "One server. Default: the whole topology", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("stop", "Stops a topology, or one of its servers.") { server, topology };
        command.SetAction(async (parseResult, cancellationToken) =>
        {
            if (parseResult.GetValue(server) is null && !RunningTopologies.Exists(parseResult.GetValue(topology))
                && await WarmTopologies.StopAsync(parseResult.GetValue(topology), cancellationToken))
            {
                Console.WriteLine("Stopped the servers that were kept for reuse.");
                return;
            }

            var page = RunningTopologies.Choose(parseResult.GetValue(topology));
            if (parseResult.GetValue(server) is { } name)
            {
                await RunningTopologies.SendAsync(page, HttpMethod.Post, $"instances/{Uri.EscapeDataString(name)}/stop", cancellationToken);
                Console.WriteLine($"Stopped {name}.");
                return;
            }

            await StopAsync(page, cancellationToken);
            Console.WriteLine($"Stopped the topology {page.Name}.");
        });
        return command;
    }

    public static Command CreateRemove()
    {
        var topology = CreateTopologyOption();
        var command = new Command("rm", "Stops a topology and deletes its directory, even after a failure.") { topology };
        command.SetAction(async (parseResult, cancellationToken) =>
        {
            var page = RunningTopologies.Choose(parseResult.GetValue(topology));
            await StopAsync(page, cancellationToken);
            if (WorkspaceRoot.IsWorkspace(page.Directory))
            {
                WritableDirectory.DeleteWorkspace(page.Directory);
            }

            var fate = Directory.Exists(page.Directory) ? $"Its directory is still there: {page.Directory}" : "Its directory is deleted.";
            Console.WriteLine($"Stopped the topology {page.Name}. {fate}");
        });
        return command;
    }

    public static Command CreateAttach()
    {
        var topology = CreateTopologyOption();
        var command = new Command("attach", "Opens the page of a running topology, for example of a failed test that waits (ARMADILLO_TESTS__LIVE_PAGE=PauseOnFailure).") { topology };
        command.SetAction(parseResult => OpenCommand.Show(RunningTopologies.Choose(parseResult.GetValue(topology)).AddressWithToken));
        return command;
    }

    public static Command CreateContinue()
    {
        var topology = CreateTopologyOption();
        var command = new Command("continue", "Continues a failed test that is waiting.") { topology };
        command.SetAction(async (parseResult, cancellationToken) =>
        {
            var page = RunningTopologies.Choose(parseResult.GetValue(topology));
            await RunningTopologies.SendAsync(page, HttpMethod.Post, "continue", cancellationToken);
            Console.WriteLine($"Told the test of {page.Name} to continue.");
        });
        return command;
    }

    /// <summary>Stops a topology and waits until its process, and with it all servers, has ended.</summary>
    private static async Task StopAsync(TopologyPageEntry page, CancellationToken cancellationToken)
    {
        await RunningTopologies.SendAsync(page, HttpMethod.Post, "stop", cancellationToken);
        while (TopologyPageEntry.List().Contains(page) || (HostPlatform.IsLinux && ProcStat.TryRead(page.Pid, out var process) && process.IsAlive))
        {
            await Task.Delay(_pollInterval, TimeProvider.System, cancellationToken);
        }
    }

    private static Argument<string> CreateServerArgument() => new("server") { Description = "Name of the server, as armadillo ps shows it" };

    internal static Option<string?> CreateTopologyOption() => new("--topology", "-t") { Description = "Name or pid of the topology. Needed when several are running" };
}
