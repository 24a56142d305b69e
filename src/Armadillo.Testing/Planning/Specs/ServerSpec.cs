using System.Data.Common;
using System.Globalization;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Specs;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing;

/// <summary>Describes a server of any kind, or several equal ones, by its executable, arguments and readiness condition.</summary>
/// <remarks>
/// Arguments, variables and files may contain these placeholders:
/// <list type="table">
/// <item><term><c>{port}</c></term><description>a free port to listen on; <c>{port:NAME}</c> is an additional one</description></item>
/// <item><term><c>{listen}</c></term><description>the address to listen on; see <see cref="ListenAddress"/></description></item>
/// <item><term><c>{data}</c></term><description>an empty directory for the server's data, which is reset</description></item>
/// <item><term><c>{temp}</c></term><description>a directory for temporary files</description></item>
/// <item><term><c>{directory}</c></term><description>its own directory, in which <see cref="Files"/> are written</description></item>
/// <item><term><c>{NAME:url}</c></term><description>a value of another server in the same topology; see <see cref="Instance.Access"/></description></item>
/// <item><term><c>{NAME:url.PORT}</c></term><description>for a named port; also <c>port</c> and <c>address</c></description></item>
/// <item><term><c>{self:url}</c></term><description>the address at which others reach this server, for it to advertise</description></item>
/// <item><term><c>{name}</c></term><description>the name of this server</description></item>
/// <item><term><c>{index}</c></term><description>its position among the servers of its <see cref="Role"/>, from 1</description></item>
/// <item>
/// <term><c>{each ROLE:{name}={url}}</c></term>
/// <description>a text for each server of a role, separated by commas, or by what follows a <c>|</c> at its end</description>
/// </item>
/// </list>
/// A server starts after those that it refers to. Servers that refer to each other's addresses start together.
/// Write <c>{{port}}</c> for the text <c>{port}</c>.
/// <para>
/// Server and value names are case-insensitive. An unknown placeholder, value, port or role causes an error that lists the valid ones. So
/// does an unknown server, if its name is a lowercase word or resembles a known name, as in <c>{node-4:address}</c>. Other text in braces
/// is left unchanged, such as JSON or the log format <c>{Timestamp:HH}</c>. Placeholders in <c>LogFiles</c>, <c>Diagnostics</c>,
/// <c>Readiness</c> and <c>Leader</c> cannot name a server.
/// </para>
/// </remarks>
public sealed record ServerSpec : ITopologySpec
{
    private const string AllInterfaces = "0.0.0.0";

    private readonly bool? _resetDataDirectory;

    /// <summary>Creates an empty spec; set <see cref="Program"/> or <see cref="Container"/>.</summary>
    public ServerSpec()
    {
    }

    /// <summary>Creates the spec.</summary>
    /// <param name="program">The path of the executable, or its name on PATH.</param>
    /// <param name="arguments">The arguments, which are passed unchanged, without a shell or quoting. See the placeholders above.</param>
    public ServerSpec(string program, params IReadOnlyList<string> arguments)
    {
        Program = program;
        Arguments = arguments;
    }

    /// <summary>
    /// The path of the executable, or its name on PATH. With <see cref="Container"/>: in the image, and by default the image's entry point.
    /// </summary>
    public string Program { get; init; } = "";

    /// <summary>Runs the server in a container. By default, it runs as a local process.</summary>
    public ContainerSpec? Container { get; init; }

    /// <summary>The arguments, which are passed unchanged, without a shell or quoting. Default: none.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>The name in messages, directories and reports. Default: the executable's file name, or that of the image.</summary>
    public string Name { get => field ?? (Program.Length > 0 || Container is null ? Path.GetFileNameWithoutExtension(Program) : Container.ShortName); init; }

    /// <summary>
    /// The number of equal servers, at least 1. They are named <c>NAME-1</c>, <c>NAME-2</c> and so on, and share their <see cref="Role"/>.
    /// Default: one server, without a number.
    /// </summary>
    public int? Count { get; init; }

    /// <summary>
    /// The group that the server belongs to, for <c>{each ROLE:TEXT}</c> and <see cref="Leader"/>. Set it when the members of one cluster
    /// have different specs. Default: <see cref="Name"/>.
    /// </summary>
    /// <remarks>
    /// A PostgreSQL server has the role <c>postgres</c> and an application the role <c>application</c>, whatever their names.
    /// </remarks>
    public string? Role { get; init; }

    /// <inheritdoc cref="InstanceSpec.Leader"/>
    public Condition? Leader { get; init; }

    /// <inheritdoc cref="InstanceSpec.LeaderMayChange"/>
    public bool LeaderMayChange { get; init; }

    /// <summary>
    /// The condition that completes the start. Default: the port accepts connections; without a port, the process is launched.
    /// </summary>
    public Condition? Readiness { get; init; }

    /// <summary>
    /// How the server is stopped, and which exits count as clean. Default: SIGTERM; an exit caused by that signal is clean.
    /// </summary>
    public StopSpec Stop { get; init; } = new();

    /// <summary>
    /// The local address on which the server listens, for example <c>::1</c>. A server that listens beyond loopback fails its start unless
    /// this asks for it, as <c>0.0.0.0</c> does. Default: 127.0.0.1.
    /// </summary>
    public string ListenAddress { get; init; } = "127.0.0.1";

    /// <summary>Environment variables to add or replace. Default: none.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// The working directory of the process, for example the directory with the <c>package.json</c> of <c>npm start</c>. A relative path
    /// starts at the directory of the test assembly, or else at that of the test project. With <see cref="Container"/>: a path in the
    /// container. Default: <c>{directory}</c>.
    /// </summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>The files that are written before the launch, as contents by path relative to <c>{directory}</c>. Default: none.</summary>
    public IReadOnlyDictionary<string, string> Files { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// Log files that the executable writes itself, for example <c>{data}/error.log</c>; see <see cref="InstanceSpec.LogFiles"/>. Default:
    /// none.
    /// </summary>
    public IReadOnlyList<string> LogFiles { get; init; } = [];

    /// <summary>Commands whose output is added to the failure bundle of a failed test, for example <c>new("redis-cli", "-p", "{port}", "info")</c>. Default: none.</summary>
    public IReadOnlyList<DiagnosticCommand> Diagnostics { get; init; } = [];

    /// <inheritdoc cref="InstanceSpec.RestartAfterEachTest"/>
    public bool RestartAfterEachTest { get; init; }

    /// <summary>
    /// Whether the server and those that depend on it are restarted after each test with exclusive access, with the baseline's data
    /// directory. Default: true if the arguments, variables or files use <c>{data}</c>, and there is no <see cref="Reset"/>.
    /// </summary>
    public bool ResetDataDirectory
    {
        get => _resetDataDirectory ?? (Reset is null && Placeholders.UseDataDirectory(Texts));
        init => _resetDataDirectory = value;
    }

    /// <inheritdoc cref="InstanceSpec.Reset"/>
    public Func<IInstanceInfo, CancellationToken, Task>? Reset { get; init; }

    /// <inheritdoc cref="InstanceSpec.CreateConnection"/>
    public Func<IReadOnlyDictionary<string, string>, DbConnection>? CreateConnection { get; init; }

    /// <summary>The time limit for the start. Default: 60 s; multiplied by the option TimeoutMultiplier.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Changes the resulting topology, for example with <see cref="TopologySpec.ReplaceInstances"/>. Use this for health checks, limits,
    /// restart policies, dependencies and forbidden log texts. Default: unchanged.
    /// </summary>
    public Func<TopologySpec, TopologySpec> Adjust { get; init; } = static topology => topology;

    /// <summary>What the server gets with its placeholders filled in.</summary>
    private IReadOnlyList<string> Texts => [.. Arguments, .. Environment.Values, .. Files.Values];

    /// <inheritdoc/>
    public TopologySpec ToTopologySpec()
    {
        // All interfaces include 127.0.0.1, so such a server can have links, and join a topology of others.
        var address = ListenAddress == AllInterfaces ? "127.0.0.1" : ListenAddress;
        var topology = new TopologySpec { Name = Name, ListenAddress = address, Instances = ToInstanceSpecs() };
        return Adjust(topology.WithStartTimeout(StartTimeout));
    }

    /// <summary>Returns this server as an instance, to combine it with others in a <see cref="TopologySpec"/>.</summary>
    /// <exception cref="SpecException">The executable is missing, a placeholder is unknown, or <see cref="Count"/> is set.</exception>
    public InstanceSpec ToInstanceSpec()
    {
        if (Count is null && ToTopologySpec().Instances is [var instance])
        {
            return instance;
        }

        var cause = Count is null ? nameof(Adjust) : nameof(Count);
        throw new SpecException(
            $"Server '{Name}'", [$"With {cause} it is not one instance. Use the instances of {nameof(ToTopologySpec)}()."]);
    }

    /// <summary>Returns whether both specs describe the same server, so that fixtures can share it.</summary>
    public bool Equals(ServerSpec? other) => Fingerprint.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Program, Arguments.Count);

    private InstanceSpec CreateInstanceSpec()
    {
        if (Program.Length == 0 && Container is null)
        {
            throw new SpecException(nameof(ServerSpec), [$"{nameof(Program)} is empty. Set it to a path, or to a name that is on PATH."]);
        }

        var texts = Texts;
        var placeholderPorts = Placeholders.FindPorts($"Server '{Name}'", [.. texts, .. LogFiles]);
        var ports = (Container?.Ports.Keys ?? []).Select(name => new PortSpec(name)).Union(placeholderPorts).OrderBy(port => port != PortSpec.Main).ToList();
        var directory = WorkingDirectory is null || Container is not null ? WorkingDirectory : FindWorkingDirectory(WorkingDirectory);
        var isRelativePath = Container is null && Path.GetDirectoryName(Program) is { Length: > 0 } && !Path.IsPathRooted(Program);
        return new InstanceSpec
        {
            Name = Name,
            Role = Role ?? Name,
            IsInGroup = Role is not null,
            Leader = Leader,
            LeaderMayChange = LeaderMayChange,
            Program = directory is not null && isRelativePath ? Path.GetFullPath(Program, directory) : Program,
            WorkingDirectory = directory,
            Container = Container,
            Ports = ports,
            ListenAddress = ListenAddress == AllInterfaces ? AllInterfaces : null,
            Arguments = context => Arguments.Select(argument => Placeholders.Fill(argument, context)),
            Environment = context => Environment.Select(pair => KeyValuePair.Create(pair.Key, Placeholders.Fill(pair.Value, context))),
            References = Placeholders.FindReferences(texts),
            LogFiles = LogFiles,
            Diagnostics = Diagnostics,
            Stop = Stop,
            RestartAfterEachTest = RestartAfterEachTest,
            ResetDataDirectory = ResetDataDirectory,
            Reset = Reset,
            CreateConnection = CreateConnection,
            Prepare = Files.Count == 0 ? null : WriteFilesAsync,
            Readiness = Readiness ?? (ports.Count == 0 ? Condition.Launched : Condition.Tcp()),
        };
    }

    private string FindWorkingDirectory(string path)
    {
        // The build writes the directory of the project into the runtime configuration.
        var project = AppContext.GetData("Armadillo.Testing.ProjectDirectory") as string ?? "";
        string[] origins = [AppContext.BaseDirectory, BuiltTree.Current.Locate(project)];
        var candidates = origins.Where(Path.IsPathFullyQualified).Select(origin => Path.GetFullPath(path, origin))
            .Distinct(StringComparer.Ordinal).ToList();
        return candidates.Find(Directory.Exists) ?? throw new SpecException(
            $"Server '{Name}'",
            [$"{nameof(WorkingDirectory)} is '{path}', but there is no directory '{string.Join("' or '", candidates)}'."]);
    }

    private IReadOnlyList<InstanceSpec> ToInstanceSpecs()
    {
        if (Count is not { } count)
        {
            return [CreateInstanceSpec()];
        }

        if (count < 1)
        {
            throw new SpecException($"Server '{Name}'", [$"{nameof(Count)} is {count}; it must be at least 1."]);
        }

        var member = (this with { Count = null, Role = Role ?? Name }).CreateInstanceSpec();
        var names = Enumerable.Range(1, count).Select(number => string.Create(CultureInfo.InvariantCulture, $"{Name}-{number}"));
        return [.. names.Select(name => member with { Name = name })];
    }

    private async Task WriteFilesAsync(PlanContext context, CancellationToken cancellationToken)
    {
        foreach (var (name, content) in Files)
        {
            var root = context.Self.Directories.Root;
            var (path, text) = (Path.GetFullPath(name, root), Placeholders.Fill(content, context));
            var isOutside = !path.StartsWith(Path.GetDirectoryName(root) + Path.DirectorySeparatorChar, StringComparison.Ordinal);
            if (isOutside && File.Exists(path) && await File.ReadAllTextAsync(path, cancellationToken).ConfigureAwait(false) != text)
            {
                var problem = $"{nameof(Files)} would replace '{path}', which is outside of the topology's directory. "
                    + "Use a relative path, and pass it to the server as {directory}/NAME.";
                throw new SpecException($"Server '{Name}'", [problem]);
            }

            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, text, cancellationToken).ConfigureAwait(false);
        }
    }
}
