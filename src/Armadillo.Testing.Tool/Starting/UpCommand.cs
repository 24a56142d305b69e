using System.CommandLine;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Tool.Managing;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tool.Starting;

/// <summary><c>armadillo up</c>: starts a topology and keeps it until it is stopped.</summary>
internal static class UpCommand
{
    private const string ReadyLine = "Stop it with Ctrl-C or: armadillo stop";

    private static readonly string[] _partsOfEndpoint = ["host", "port", "address"];

    public static Command Create(IReadOnlyList<UpCommandAttribute> kits)
    {
        var topology = new Argument<string>("topology") { Description = $"{string.Join(", ", kits.Select(kit => kit.Word))}, a compose file, or a JSON file that describes servers" };
        var options = kits.SelectMany(kit => kit.OptionDescriptions).DistinctBy(option => option.Key).Select(option => new Option<string?>(option.Key) { Description = option.Value }).ToList();
        var detach = new Option<bool>("--detach", "-d") { Description = "Return when the servers are ready; they run until armadillo stop" };
        var command = new Command("up", "Starts servers, shows their page, and keeps them until Ctrl-C.") { topology, detach };
        options.ForEach(command.Options.Add);
        command.SetAction((parseResult, cancellationToken) => parseResult.GetValue(detach) && Environment.GetEnvironmentVariable(DetachedVariable) is null
            ? DetachAsync(cancellationToken)
            : RunAsync(kits, parseResult.GetValue(topology)!, options.Where(option => parseResult.GetValue(option) is not null).ToDictionary(option => option.Name, option => parseResult.GetValue(option)!), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(IReadOnlyList<UpCommandAttribute> kits, string argument, IReadOnlyDictionary<string, string> options, CancellationToken cancellationToken)
    {
        // A detached process outlives its terminal.
        var isDetached = Environment.GetEnvironmentVariable(DetachedVariable) is not null;
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => signal.Cancel = isDetached);
        var collection = new ServiceCollection().AddArmadillo();
        foreach (var kit in kits)
        {
            kit.AddServices(collection);
        }

        await using var services = collection.BuildServiceProvider();
        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(TopologyArgument.Parse(kits, services, argument, options), cancellationToken);
        services.GetRequiredService<TopologyAccessor>().Set(topology);
        await using var page = TopologyPage.Serve(topology);
        page.CommandHandler = (words, token) => ServerCommands.RunAsync(kits.FirstOrDefault(kit => kit.Word == argument), services, words, token);
        Console.WriteLine($"{topology.ServerDescription} is ready:");
        foreach (var instance in topology.Instances)
        {
            Console.WriteLine($"  {instance.Name,-16} {instance.Endpoint}");
            foreach (var (name, value) in instance.Access.Where(access => !_partsOfEndpoint.Contains(access.Key) && access.Value != instance.Endpoint?.ToString().TrimEnd('/')))
            {
                Console.WriteLine($"    {name,-16} {(value.Length == 0 ? "(empty)" : value)}");
            }
        }

        Console.WriteLine($"Page: {page.Address}");
        if (isDetached && HostPlatform.IsPosix)
        {
            // The commands of a script are one process group, and Ctrl-C stops all of it.
            _ = Posix.SetSession();
        }

        Console.WriteLine(ReadyLine);
        await Task.WhenAny(page.StopRequested, Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken));
        var stop = await topology.StopAsync(CancellationToken.None);
        Console.WriteLine(stop.KeptDirectory is { } keptDirectory ? $"Stopped. Kept: {keptDirectory} ({stop.KeepReason})" : "Stopped.");
        return stop.IsClean ? 0 : 1;
    }

    private const string DetachedVariable = "ARMADILLO_TOOL_DETACHED";

    /// <summary>Runs the same command in a process of its own, until its servers are ready.</summary>
    private static async Task<int> DetachAsync(CancellationToken cancellationToken)
    {
        var arguments = Environment.GetCommandLineArgs();
        var isDll = arguments[0].EndsWith(".dll", StringComparison.OrdinalIgnoreCase);
        var startInfo = new ProcessStartInfo(Environment.ProcessPath!, arguments.Skip(isDll && Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet" ? 0 : 1).Where(argument => argument is not ("--detach" or "-d")))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,

            // Otherwise whoever reads the output of this command would wait for the end of the servers.
            RedirectStandardError = true,
            Environment = { [DetachedVariable] = "1" },
        };
        using var process = Process.Start(startInfo)!;
        while (await process.StandardOutput.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line == ReadyLine)
            {
                Console.WriteLine("Stop it with: armadillo stop");
                return 0;
            }

            Console.WriteLine(line);
        }

        await Console.Error.WriteAsync(await process.StandardError.ReadToEndAsync(cancellationToken), cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        return process.ExitCode;
    }
}
