using System.ComponentModel;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing;

/// <summary>
/// Runs an instance in a container instead of as a process of this machine. Needs the package Armadillo.Testing.Containers and Docker or Podman.
/// </summary>
/// <remarks>
/// <para>
/// The instance's executable replaces the entry point of the image; without an executable, its arguments go to the image's own entry point.
/// The container sees the topology's directory when a command line, variable or file of the instance refers to it: under the same path,
/// except on Windows (see <see cref="InstanceAllocation.GetServerPath"/>).
/// </para>
/// <para>
/// On Windows, the container uses Linux paths: <c>C:\…\armadillo-shop-…\db\data</c> becomes <c>/armadillo-shop-…/db/data</c>. The library
/// translates paths in placeholders, arguments, environment variables and commands that run in the container. Call
/// <c>plan.Self.GetServerPath(path)</c> for a path that your own code writes into a file, and for a path with spaces below the topology's
/// directory. The container runs as the image's user. Copied files are readable by every user in the container, unless <c>User</c> is
/// numeric, which makes them private to that user.
/// </para>
/// <list type="bullet">
/// <item><description>Exit status: The signal and exit code are exact on Linux 6.15 or later with a local engine. Otherwise, exit codes
/// above 128 are interpreted as signals, because engines report both the same way. This also applies to a process that exits within
/// milliseconds on a busy machine. An out-of-memory kill is reported in either case.</description></item>
/// <item><description>Processes: The executable is not PID 1 in its container, so signals terminate it as usual. Set
/// <c>RunsAsInitProcess</c> for images whose supervisor must be PID 1, such as s6. If the engine is not on the local Linux machine, PID 1
/// is the engine's init process.</description></item>
/// <item><description>Environment: The container gets the environment variables of the spec and the image, and none from the test
/// host.</description></item>
/// <item><description>Faults: A container's disk cannot be filled, and an application in a container has no failure points. Containers on
/// the <c>Topology</c> network reach each other without links. A fault between them is an error, and a fault on all connections to one of
/// them affects only those from the host.</description></item>
/// <item><description>Limits: <c>MemoryBytes</c> and <c>Processors</c> of the <c>ContainerSpec</c> limit memory and
/// CPUs.</description></item>
/// <item><description>Debuggers: <c>PauseForDebugger: BeforeStart</c> and <c>Crashes:AttachDebugger</c> have no
/// effect.</description></item>
/// <item><description>Logs: They are in the instance's directory as usual. They are not in <c>docker logs</c>, because a second copy would
/// slow down the server.</description></item>
/// </list>
/// <para>
/// If the test host dies, a helper process deletes its containers, networks and volumes. On Windows and macOS, or if the engine uses TLS or
/// ssh, the helper uses the <c>docker</c> or <c>podman</c> command. It keeps checking for 30 s, because a busy engine can complete requests
/// late. If the helper dies too, the next run deletes what is left.
/// </para>
/// <para>Images are never deleted. A container, network or volume is deleted only when both of these hold:</para>
/// <list type="bullet">
/// <item><description>A test host created it. It has the labels <c>armadillo.host</c> and <c>armadillo.owner</c>, and the label
/// <c>armadillo.name</c> equals its name. A container that you rename, or start from an image made with <c>docker commit</c>, therefore
/// stays.</description></item>
/// <item><description>That test host is dead. Its process has ended, or its Linux machine has rebooted since. The resources of a test host
/// on another machine or in another container stay, whatever their age. After a day, each run logs a warning with their
/// <c>armadillo.host</c> label, which you can pass to <c>docker ps -a --filter label=…</c>.</description></item>
/// </list>
/// </remarks>
public sealed record ContainerSpec
{
    private const string MainPort = "main";

    /// <summary>Creates the spec.</summary>
    /// <param name="image">The name of the image, with tag or digest, for example <c>redis:7</c>.</param>
    /// <param name="port">
    /// The port on which the server listens in the container, unless its arguments contain <c>{port}</c>. Default: none.
    /// </param>
    public ContainerSpec(string image, int? port = null)
    {
        Image = image;
        Ports = port is { } number ? new Dictionary<string, int> { [MainPort] = number } : new Dictionary<string, int>();
    }

    /// <summary>The name of the image, with tag or digest. It is pulled when the engine does not have it.</summary>
    public string Image { get; init; }

    /// <summary>Builds the image under the given name, once per test process. By default, the image is not built.</summary>
    /// <remarks>
    /// The image is built once per test process, using the engine's layer cache. A Dockerfile that requires BuildKit, for example for
    /// <c>RUN --mount</c>, is built with <c>docker buildx</c>, which must be installed. The build honors <c>.dockerignore</c>, or a
    /// Dockerfile-specific file such as <c>Dockerfile.dockerignore</c> in its place.
    /// </remarks>
    public ImageBuild? Build { get; init; }

    /// <summary>
    /// The path of a file written by <c>docker save</c>, from which the image is loaded when the engine does not have it. By default, the
    /// image is pulled.
    /// </summary>
    public string? ImageFile { get; init; }

    /// <summary>
    /// Ports on which the server listens in the container, by the names of the instance's ports. Each is published on the leased port; one
    /// whose name ends with <c>/udp</c> is a UDP port. Default: none; the server gets the leased ports in its arguments.
    /// </summary>
    public IReadOnlyDictionary<string, int> Ports { get; init; }

    /// <summary>The network. Default: chosen by the engine and <see cref="Ports"/>.</summary>
    /// <remarks>
    /// If an argument or environment variable of a container outside the host's network contains the address of a server on the host's
    /// 127.0.0.1, the start fails. A container's fixed port is exempt, because that address may be meant for a browser. On Debian 12,
    /// the <c>dnsname</c> plugin for Podman's CNI networks is in <c>golang-github-containernetworking-plugin-dnsname</c>.
    /// </remarks>
    public ContainerNetwork Network { get; init; }

    /// <summary>
    /// Additional names by which other containers reach the server on the topology's network. Default: only the name of the instance.
    /// </summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>Labels added to those by which this library finds the container. Default: none.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>Files, directories and volumes that the container sees, besides the topology's directory. Default: none.</summary>
    public IReadOnlyList<ContainerMount> Mounts { get; init; } = [];

    /// <summary>The memory limit in bytes. A server that exceeds the limit is killed. Default: no limit.</summary>
    public long? MemoryBytes { get; init; }

    /// <summary>The number of CPUs that the container may use, for example 0.5. Default: all.</summary>
    public double? Processors { get; init; }

    /// <summary>The maximum number of processes and threads. Default: the engine's.</summary>
    public int? MaxProcesses { get; init; }

    /// <summary>
    /// The limit of open files that a kit's server needs. It applies if the engine can grant it and <see cref="ProcessLimits.OpenFiles"/>
    /// is not set. Default: the engine's limit, which is 1,024 from Docker 29 on.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public long? PreferredOpenFiles { get; init; }

    /// <summary>Linux capabilities beyond those that the engine grants to every container, for example <c>NET_ADMIN</c>. Default: none.</summary>
    public IReadOnlyList<string> Capabilities { get; init; } = [];

    /// <summary>Directories in the container that are kept in memory only, for example <c>/tmp</c> or <c>/tmp:size=64m</c>. Default: none.</summary>
    public IReadOnlyList<string> InMemoryDirectories { get; init; } = [];

    /// <summary>The size of <c>/dev/shm</c>, which databases and browsers use. Default: what the engine gives, 64 MiB.</summary>
    public long? SharedMemoryBytes { get; init; }

    /// <summary>
    /// User in the container, by name or <c>uid:gid</c>. Default: that of the image, but the user of the test host when the container sees the topology's
    /// directory (its files must be deletable) or with link faults (they must see which server opened a connection).
    /// </summary>
    public string? User { get; init; }

    /// <summary>
    /// Whether the executable runs as PID 1 of the container, as images with a supervisor such as s6 require. PID 1 ignores signals that it
    /// does not handle. Default: false.
    /// </summary>
    public bool RunsAsInitProcess { get; init; }

    /// <summary>What only the engine's package knows. Default: nothing.</summary>
    internal ContainerSettings? Settings { get; init; }

    /// <summary>The image's name without registry, tag and digest, for example <c>redis</c>.</summary>
    internal string ShortName => Image[(Image.LastIndexOf('/') + 1)..].Split(':', '@')[0];

    /// <summary>Returns whether both specs describe the same container.</summary>
    public bool Equals(ContainerSpec? other) => Fingerprint.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Image, Network, Mounts.Count);

    /// <inheritdoc/>
    public override string ToString() => Image;
}

/// <summary>A file, directory or volume that is mounted into a container.</summary>
/// <param name="Source">
/// Absolute path of a file or directory of the host. A name without a slash is a volume of the engine, which all containers of the topology share and
/// which is deleted with it.
/// </param>
/// <param name="Target">Absolute path in the container.</param>
/// <param name="IsReadOnly">Whether the container cannot write there. Default: false.</param>
public sealed record ContainerMount(string Source, string Target, bool IsReadOnly = false)
{
    /// <summary>Further options as the engine knows them, for example <c>z</c> for a label of SELinux. Default: none.</summary>
    internal string Options { get; init; } = "";

    /// <summary>Returns all options, with that for read-only mounts.</summary>
    internal IEnumerable<string> GetOptions() => Options.Split(',', StringSplitOptions.RemoveEmptyEntries).Concat(IsReadOnly ? ["ro"] : Array.Empty<string>());
}

/// <summary>How an image is built from a Dockerfile.</summary>
/// <param name="Directory">The build context, from which the Dockerfile can copy files. Its <c>.dockerignore</c> file is honored.</param>
public sealed record ImageBuild(string Directory)
{
    private static readonly string[] _remotePrefixes = ["http://", "https://", "git://", "ssh://", "git@", "github.com/"];

    /// <summary>The path of the Dockerfile in the context. Default: <c>Dockerfile</c>.</summary>
    public string Dockerfile { get; init; } = "Dockerfile";

    /// <summary>Values for the <c>ARG</c> instructions. Default: none.</summary>
    public IReadOnlyDictionary<string, string> Arguments { get; init; } = new Dictionary<string, string>();

    /// <summary>The stage to build. Default: the last one.</summary>
    public string? Target { get; init; }

    /// <summary>The instructions, when there is no file with them. Default: <see cref="Dockerfile"/> has them.</summary>
    internal string? DockerfileContent { get; init; }

    /// <summary>Options of <c>docker build</c> that need BuildKit. Default: none.</summary>
    internal IReadOnlyList<string> BuildKitOptions { get; init; } = [];

    /// <summary>Whether the context is the address of a repository or archive, which the engine fetches.</summary>
    internal static bool IsRemote(string context) =>
        _remotePrefixes.Any(prefix => context.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns whether both specs describe the same build.</summary>
    public bool Equals(ImageBuild? other) => Fingerprint.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Directory, Dockerfile, Target);
}

/// <summary>The network of a container.</summary>
public enum ContainerNetwork
{
    /// <summary>
    /// <see cref="Topology"/> with <see cref="ContainerSpec.Ports"/>. Without them, <see cref="Host"/> where the engine runs on this Linux machine,
    /// otherwise <see cref="SharedNamespace"/>.
    /// </summary>
    Automatic,

    /// <summary>The host's network: servers reach each other and the test host at 127.0.0.1, as processes do. Linux only.</summary>
    Host,

    /// <summary>
    /// A network of the topology: its containers reach each other by the names of their instances, and the test host reaches them over published
    /// ports. They cannot reach what listens on 127.0.0.1 of the host.
    /// </summary>
    Topology,

    /// <summary>
    /// One network namespace for all these containers: they reach each other at 127.0.0.1, as processes do, wherever the engine runs. The test host
    /// reaches them over published ports, so they must listen on <see cref="InstanceAllocation.ListenAddress"/>.
    /// </summary>
    SharedNamespace,
}

/// <summary>What a launcher needs to start a process in a container.</summary>
internal sealed record ContainerLaunch
{
    /// <summary>The spec.</summary>
    public required ContainerSpec Spec { get; init; }

    /// <summary>Identifies the instance, also after its plan has changed.</summary>
    public object Key { get; init; } = new();

    /// <summary>The ports outside and inside of the container.</summary>
    public required IReadOnlyList<PublishedPort> Ports { get; init; }

    /// <summary>Directory of the host that the container sees; <see langword="null"/> when it needs none.</summary>
    public required string? SharedDirectory { get; init; }

    /// <summary>The container's paths. All other paths of a launch are those of the host.</summary>
    public ContainerPaths Paths { get; init; } = ContainerPaths.Same;

    /// <summary>Whether it runs as the user of the test host when the spec names none.</summary>
    public bool RunsAsHostUser { get; init; }

    /// <summary>Whether its spec has asked that other machines can reach it.</summary>
    public bool MayBeExposed { get; init; }

    /// <summary>Whether its clients need a password or a token.</summary>
    public bool HasCredentials { get; init; }

    /// <summary>Where the program runs; <see langword="null"/> for that of the image.</summary>
    public required string? WorkingDirectory { get; init; }

    /// <summary>The other instances by their ports on 127.0.0.1.</summary>
    public required IReadOnlyDictionary<int, PeerInstance> PeersByPort { get; init; }
}

/// <summary>Another instance of the topology.</summary>
/// <param name="Name">Its name.</param>
/// <param name="IsInContainer">Whether it runs in a container too.</param>
/// <param name="IsPortFixed">Whether the spec has given the number of the port. It may then be part of an address for clients outside, for example browsers.</param>
internal sealed record PeerInstance(string Name, bool IsInContainer, bool IsPortFixed);

/// <summary>One port of a container.</summary>
/// <param name="HostPort">On 127.0.0.1 of the host.</param>
/// <param name="ContainerPort">Where the server listens in the container.</param>
/// <param name="IsUdp">Whether it is a port of UDP: its name ends with <c>/udp</c>.</param>
internal sealed record PublishedPort(int HostPort, int ContainerPort, bool IsUdp = false);

/// <summary>Settings of a container that only the engine's package knows.</summary>
internal abstract record ContainerSettings
{
    /// <summary>The same settings as options of <c>docker run</c>.</summary>
    public abstract IEnumerable<string> CommandLineOptions { get; }
}
