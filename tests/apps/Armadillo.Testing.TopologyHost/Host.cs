using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.TopologyHost;

/// <summary>Services and instances for <see cref="DoomedTopology"/> and <see cref="TopologyCycles"/>.</summary>
internal static class Host
{
    internal static ServiceProvider CreateProvider(string root) =>
        new ServiceCollection().AddArmadillo(options => options.RootDirectory = root).BuildServiceProvider();

    /// <summary>An instance that processes the given arguments and then listens on its leased port.</summary>
    internal static InstanceSpec Listener(string name, string misbehaverPath, params string[] before) => new()
    {
        Name = name,
        Role = "listener",
        Program = misbehaverPath,
        Arguments = context => [.. before, "--listen", $"{context.Self.Port}"],
        Readiness = Condition.LogLine("^listening on"),

        // The program's runtime exits with code 143 after SIGTERM.
        Stop = new StopSpec { CleanExitCodes = [0, 143], IsSignalExitClean = true },
    };
}
