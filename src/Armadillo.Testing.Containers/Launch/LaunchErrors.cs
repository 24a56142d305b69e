using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Says why a container could not be started, and what to do.</summary>
internal static partial class LaunchErrors
{
    private const string AskForAllAddresses = "set ListenAddress = \"0.0.0.0\" on its spec, or on its instance with Adjust";

    internal static ProcessLaunchException Create(ProcessLaunch launch, string reason, Exception? cause = null) =>
        new($"Cannot start '{launch.Name}': {reason}", cause!);

    /// <summary>Turns an error of the engine into an exception that says how to fix it.</summary>
    internal static Exception FromEngineError(ProcessLaunch launch, Exception error)
    {
        var message = EngineError.Describe(error);
        var image = launch.Container!.Spec.Image;
        if (message.Contains("address already in use", StringComparison.OrdinalIgnoreCase) || message.Contains("port is already allocated", StringComparison.OrdinalIgnoreCase))
        {
            return new PortException($"A port of '{launch.Name}' is taken by another process: {message}.");
        }

        var hint = message switch
        {
            _ when message.Contains("no command ", StringComparison.OrdinalIgnoreCase) => $" The image '{image}' has no entry point: set {nameof(ServerSpec.Program)} or arguments.",
            _ when message.Contains("executable file not found", StringComparison.OrdinalIgnoreCase)
                || message.Contains("no such file or directory", StringComparison.OrdinalIgnoreCase) => $" Is '{GetProgramName(launch)}' in the image '{image}'?",
            _ when launch.Container.Spec.MemoryBytes is not null && message.Contains("memory", StringComparison.OrdinalIgnoreCase) => $" Raise {nameof(ContainerSpec)}.{nameof(ContainerSpec.MemoryBytes)}.",
            _ when message.Contains("PID namespace", StringComparison.OrdinalIgnoreCase)
                || message.Contains("namespaces [pid]", StringComparison.OrdinalIgnoreCase) =>
                $" Set {nameof(ContainerSpec)}.{nameof(ContainerSpec.RunsAsInitProcess)}.",
            _ => GetAddressHint(message),
        };
        return Create(launch, $"the engine says: {message}.{hint}", error);
    }

    /// <summary>An engine behind an address translation does not have the address at which it is reached.</summary>
    internal static string GetAddressHint(string error) =>
        error.Contains("cannot assign requested address", StringComparison.OrdinalIgnoreCase)
            ? $" To publish on all addresses of the engine, {AskForAllAddresses}."
            : "";

    /// <summary>Throws if a remote engine would publish the ports of a server that lets everybody in.</summary>
    internal static void ThrowIfExposed(ProcessLaunch launch, EngineConnection connection)
    {
        if (launch.Container is { Ports.Count: > 0, HasCredentials: false, MayBeExposed: false } && connection.RemoteAddress is { } address)
        {
            throw Create(
                launch,
                $"the engine would publish its ports on {address}, where other machines can reach them, and it has no password that the "
                + $"library knows of. If that network is private or the server has a login, {AskForAllAddresses}.");
        }
    }

    /// <summary>Throws if a container in a network of its own is configured to reach 127.0.0.1 of the host, because it cannot.</summary>
    /// <param name="launch">The launch.</param>
    /// <param name="sharesLoopback">Whether 127.0.0.1 leads to the topology's other containers.</param>
    internal static void ThrowIfPeerUnreachable(ProcessLaunch launch, bool sharesLoopback)
    {
        foreach (var text in launch.Arguments.Concat(launch.Environment.Values))
        {
            foreach (Match match in LoopbackAddress().Matches(text))
            {
                if (launch.Container!.PeersByPort.TryGetValue(int.Parse(match.Groups["port"].Value, CultureInfo.InvariantCulture), out var peer)
                    && !(peer.IsInContainer && (sharesLoopback || peer.IsPortFixed)))
                {
                    throw Create(
                        launch,
                        $"it is configured to reach '{peer.Name}' at {match.Value}, but on a network of the topology that is the container itself. "
                        + $"Use {nameof(ContainerNetwork)}.{nameof(ContainerNetwork.Host)}, or, when '{peer.Name}' is a container of the same network too, the name '{peer.Name}' and its port there.");
                }
            }
        }
    }

    private static string GetProgramName(ProcessLaunch launch) => launch.FileName.Length > 0 ? launch.FileName : launch.Arguments.Count > 0 ? launch.Arguments[0] : "its entry point";

    [GeneratedRegex(@"(?:127\.0\.0\.1|localhost|\[::1\]):(?<port>\d{1,5})\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex LoopbackAddress();
}
