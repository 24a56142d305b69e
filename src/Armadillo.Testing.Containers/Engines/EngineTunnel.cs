using System.Collections;
using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Native;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>
/// A local socket that leads through ssh to the engine of another machine, for addresses such as <c>ssh://user@host</c>: by the docker command there, as
/// the one here does it, or straight to a socket, when the address names one or there is no such command.
/// </summary>
internal sealed class EngineTunnel(MarkedDirectory directory, IServerProcess ssh) : IAsyncDisposable
{
    private const string DirectoryPrefix = "armadillo-ssh-";
    private const string DefaultSocketPath = "/var/run/docker.sock";

    private ConnectionListener? _dialer;

    private string SocketPath => GetSocketPath(directory.FullName);

    /// <summary>The engine's address on this machine.</summary>
    internal EngineAddress GetLocalAddress(EngineAddress address) => address with { Endpoint = new Uri("unix://" + SocketPath) };

    /// <summary>Starts ssh and waits until it has logged in.</summary>
    /// <exception cref="ProcessLaunchException">ssh cannot connect; the message contains its output.</exception>
    internal static async Task<EngineTunnel> OpenAsync(IProcessLauncher processLauncher, EngineAddress address, TimeSpan timeout, TimeProvider time)
    {
        MarkedDirectory.DeleteAbandoned(DirectoryPrefix, minAge: TimeSpan.FromMinutes(1));
        var endpoint = address.Endpoint;
        var markedDirectory = new MarkedDirectory(DirectoryPrefix);
        var directory = markedDirectory.FullName;
        var log = Path.Combine(directory, "log");
        var host = endpoint.UserInfo.Length > 0 ? $"{endpoint.UserInfo}@{endpoint.Host}" : endpoint.Host;
        string[] port = endpoint.Port > 0 ? ["-p", endpoint.Port.ToString(CultureInfo.InvariantCulture)] : [];

        // Every further connection uses the first one, so that it needs no login. Windows cannot do that.
        var controlPath = Path.Combine(directory, "control");
        var remoteSocketPath = endpoint.AbsolutePath is { Length: > 1 } path ? path : null;
        var usesSocket = remoteSocketPath is not null || !HostPlatform.IsPosix;
        var ssh = await processLauncher.LaunchAsync(
            new ProcessLaunch
            {
                Name = "ssh",
                FileName = "ssh",
                Arguments =
                [
                    "-N", "-T", "-o", "BatchMode=yes", "-o", "ExitOnForwardFailure=yes", "-o", "ServerAliveInterval=15",
                    .. port,
                    .. usesSocket ? new[] { "-L", $"{GetSocketPath(directory)}:{remoteSocketPath ?? DefaultSocketPath}" } : ["-M", "-S", controlPath],
                    "--", host,
                ],
                Environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(variable => (string)variable.Key, variable => (string)variable.Value!),
                WorkingDirectory = directory,
                StandardOutputPath = log,
                StandardErrorPath = log,
            },
            CancellationToken.None).ConfigureAwait(false);
        var tunnel = new EngineTunnel(markedDirectory, ssh);
        var startTimestamp = time.GetTimestamp();
        while (!File.Exists(usesSocket ? tunnel.SocketPath : controlPath))
        {
            if (ssh.Exited.IsCompleted || time.GetElapsedTime(startTimestamp) > timeout)
            {
                var reason = (await File.ReadAllTextAsync(log).ConfigureAwait(false)).Trim();
                await tunnel.DisposeAsync().ConfigureAwait(false);
                throw new ProcessLaunchException(
                    $"The container engine at {address} cannot be reached: {(reason.Length > 0 ? reason : "ssh does not connect")}. Try it with: ssh {endpoint.UserInfo}{(endpoint.UserInfo.Length > 0 ? "@" : "")}{endpoint.Host} true");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(10), time).ConfigureAwait(false);
        }

        if (!usesSocket)
        {
            string[] login = ["-T", "-o", "BatchMode=yes", .. port, "-S", controlPath];
            if (await RunAsync([.. login, "--", host, "docker", "--version"], timeout).ConfigureAwait(false))
            {
                tunnel._dialer = EngineDialer.Listen(tunnel.SocketPath, "ssh", [.. login, "--", host, "docker", "system", "dial-stdio"]);
            }
            else
            {
                _ = await RunAsync([.. login, "-O", "forward", "-L", $"{tunnel.SocketPath}:{DefaultSocketPath}", "--", host], timeout).ConfigureAwait(false);
            }
        }

        return tunnel;
    }

    private static async Task<bool> RunAsync(IReadOnlyList<string> arguments, TimeSpan timeout)
    {
        using var process = Process.Start(new ProcessStartInfo("ssh", arguments) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true })!;
        try
        {
            process.StandardInput.Close();
            _ = process.StandardError.ReadToEndAsync();
            _ = process.StandardOutput.ReadToEndAsync();
            await process.WaitForExitAsync().WaitAsync(timeout).ConfigureAwait(false);
            return process.ExitCode == 0;
        }
        catch (TimeoutException)
        {
            process.Kill();
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _dialer?.Dispose();
        await ssh.KillTreeAsync(CancellationToken.None).ConfigureAwait(false);
        directory.Delete();
    }

    private static string GetSocketPath(string directory) => Path.Combine(directory, "engine.sock");
}
