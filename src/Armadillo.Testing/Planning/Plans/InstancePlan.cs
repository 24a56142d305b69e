using System.ComponentModel;
using Armadillo.Testing.CallbackServers;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;
using Armadillo.Testing.Plans;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.Kits;

/// <summary>Everything decided for an instance before its launch: ports, directories, executable, command line, environment.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InstancePlan
{
    /// <summary>The spec.</summary>
    public required InstanceSpec Spec { get; init; }

    /// <summary>Ports and directories.</summary>
    public required InstanceAllocation Allocation { get; init; }

    /// <summary>
    /// The full path of the executable. In a container: its name in the image, empty for the entry point. Empty for a server that already
    /// runs.
    /// </summary>
    public required string Program { get; init; }

    /// <summary>Arguments, not quoted.</summary>
    public required IReadOnlyList<string> Arguments { get; init; }

    /// <summary>The whole environment of the process. In a container: what is added to the variables of the image.</summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    /// <summary>
    /// The connection values for tests: <c>host</c>, <c>port</c>, <c>address</c>, <c>url</c>, and those that the kit adds, such as
    /// <c>connectionString</c>.
    /// </summary>
    public IReadOnlyDictionary<string, string> Access { get; init; } = new Dictionary<string, string>();

    /// <summary>The values of <see cref="Access"/> for the work of kits, which link faults must not disturb.</summary>
    public IReadOnlyDictionary<string, string> DirectAccess { get => Upstream?.Values ?? field ?? Access; init; }

    /// <summary>The result of <see cref="InstanceSpec.AcquireLease"/>, or <see langword="null"/> without one.</summary>
    public IServerLease? Lease => HeldLease?.Lease;

    internal HeldLease? HeldLease { get; init; }

    /// <summary>The server if a callback starts it; otherwise null.</summary>
    internal CallbackServer? CallbackServer => Lease as CallbackServer;

    /// <summary>The address behind the links of a server that the library does not launch; otherwise null.</summary>
    internal Upstream? Upstream { get; init; }

    /// <summary>The container that it runs in; <see langword="null"/> for a process.</summary>
    internal ContainerLaunch? Container { get; init; }

    /// <summary>The address on which the instance will listen, or <see langword="null"/> without ports.</summary>
    public Uri? Endpoint => Upstream?.Endpoint ?? CreateEndpoint(static allocation => allocation.Port);

    /// <summary>
    /// The address at which other instances reach the instance; the same as <see cref="Endpoint"/> without link faults,
    /// <see langword="null"/> without ports. It is also <see cref="Endpoint"/> for a container that is not on this machine's network,
    /// and shares a spec or a placeholder with another one.
    /// </summary>
    public Uri? PeerEndpoint => Upstream?.GetEndpoint(Allocation.PeerPort)
        ?? CreateEndpoint(static allocation => allocation.HasDirectPeers ? allocation.Port : allocation.PeerPort);

    /// <summary>
    /// The address at which tests reach the instance; the same as <see cref="Endpoint"/> without link faults, null without ports.
    /// </summary>
    public Uri? ClientEndpoint => Upstream?.GetEndpoint(Allocation.ClientPort)
        ?? CreateEndpoint(static allocation => allocation.ClientPort);

    /// <summary>The address at which processes reach a launched instance.</summary>
    internal Uri? PeerLinkEndpoint => CreateEndpoint(static allocation => allocation.PeerPort);

    /// <summary>The working directory of the process.</summary>
    public string WorkingDirectory => Spec.WorkingDirectory ?? Allocation.Directories.Root;

    /// <summary>File for standard output.</summary>
    public string StandardOutputPath => Path.Combine(Allocation.Directories.Log, "stdout.log");

    /// <summary>File for standard error.</summary>
    public string StandardErrorPath => Path.Combine(Allocation.Directories.Log, "stderr.log");

    /// <summary>Full paths of the log files that the program writes itself; names may contain <c>*</c>.</summary>
    internal IEnumerable<string> LogFilePatterns => Spec.LogFiles.Select(file => Path.GetFullPath(Placeholders.Fill(file, Allocation), WorkingDirectory));

    /// <summary>The command line, quoted so that it can be pasted into a POSIX shell, on Windows into PowerShell.</summary>
    public string CommandLine => Container is not null ? ContainerPlanner.BuildCommandLine(this, [])
        : !Spec.IsLaunched ? ""
        : HostPlatform.IsWindows ? PowerShellText.Call(Program, Arguments)
        : string.Join(' ', Arguments.Prepend(Program).Select(ShellText.Quote));

    /// <summary>Tells a mask the secrets in its arguments, its variables and what it offers.</summary>
    /// <summary>The result of <see cref="InstanceSpec.DescribeProduct"/>.</summary>
    internal string? Product { get; init; }

    internal void AddSecretsTo(SecretMask mask) => mask.AddInstance(Arguments, Environment.Concat(Access), [Spec.Name, Spec.Role]);

    /// <summary>Removes what was created on a server that others run. Does nothing the second time.</summary>
    internal Task ReleaseLeaseAsync() => HeldLease?.ReleaseAsync() ?? Task.CompletedTask;

    private Uri? CreateEndpoint(Func<InstanceAllocation, int> getPort)
    {
        if (Spec.External is not null || Allocation.Ports.Count == 0)
        {
            return Lease?.ProxyEndpoint ?? Spec.External?.Endpoint;
        }

        var scheme = Spec.Scheme ?? (Spec.Readiness.UsesHttp ? "http" : "tcp");
        return new UriBuilder(scheme, Allocation.Address, getPort(Allocation)).Uri;
    }
}
