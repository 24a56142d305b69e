using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.TopologyHost;

/// <summary>A topology whose host dies. Prints its processes and ports, then reads from standard input how to die.</summary>
internal static class DoomedTopology
{
    internal static async Task<int> RunAsync(string root, string misbehaverPath)
    {
        var provider = Host.CreateProvider(root);
        var topology = await provider.GetRequiredService<ITopologyStarter>().StartAsync(new TopologySpec
        {
            Name = "doomed",
            Instances =
            [
                Host.Listener("plain-1", misbehaverPath),
                Host.Listener("plain-2", misbehaverPath),
                Host.Listener("plain-3", misbehaverPath),
                Host.Listener("suspended-1", misbehaverPath),
                Host.Listener("suspended-2", misbehaverPath, "--child"),
                Host.Listener("stubborn", misbehaverPath, "--ignore", "SIGTERM"),
                Host.Listener("forking", misbehaverPath, "--fork-session"),
                Host.Listener("family", misbehaverPath, "--child"),
            ],
        });
        await topology["suspended-1"].SuspendAsync();
        await topology["suspended-2"].SuspendAsync();

        Console.WriteLine($"workspace {topology.Workspace.Directory}");
        foreach (var instance in topology.Instances)
        {
            var identity = instance.LastProcess!.Value;
            Console.WriteLine($"instance {identity.Pid} {identity.StartTicks} {instance.Endpoint!.Port}");
        }

        Console.WriteLine("ready");
        switch (Console.ReadLine())
        {
            case "failfast": Environment.FailFast("doomed"); break;
            case "exit": Environment.Exit(3); break;
            default: await Task.Delay(Timeout.Infinite); break;
        }

        return 0;
    }
}
