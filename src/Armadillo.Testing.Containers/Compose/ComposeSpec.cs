using Armadillo.Testing.Containers.Compose;
using Armadillo.Testing.Identity;

namespace Armadillo.Testing.Containers;

/// <summary>
/// The services of a compose file as a topology. Each service is an instance of the same name; a port that the file publishes gets a free port of
/// 127.0.0.1 instead, so that runs do not interfere with each other.
/// </summary>
/// <remarks>
/// <para><c>COMPOSE_FILE</c>, <c>COMPOSE_PROFILES</c> and <c>COMPOSE_PROJECT_NAME</c> apply as in <c>docker compose up</c>.</para>
/// <para>
/// A service that exits with code 0 has completed; any other exit is a crash. A service whose completion others wait for can take up to 10
/// minutes. <c>external_links</c> and <c>network_mode: container:…</c> can also refer to containers that are already running.
/// </para>
/// <para>
/// These features are not supported: <c>provider</c>, <c>models</c>, <c>use_api_socket</c>, external secrets and configs, a volume's
/// <c>subpath</c>, and services with static addresses on several networks. Such a key is an error unless it is listed in
/// <c>IgnoredKeys</c>. A service with an ignored <c>provider</c> is omitted. All errors are reported together, with file and line.
/// </para>
/// <para>
/// A file can have up to 1,000,000 values, with its aliases expanded. These keys behave differently than in <c>docker compose</c>:
/// </para>
/// <list type="bullet">
/// <item><description><c>networks</c>: all services share one network, on which all names and aliases resolve.</description></item>
/// <item><description><c>healthcheck</c>: without <c>test</c>, the check of the image is used. If there is none, the first port must accept
/// connections.</description></item>
/// <item><description><c>restart</c>: unlimited for one minute after a service first starts, because its dependencies may not be ready, and
/// then at most 3 times. <c>on-failure:N</c> allows N restarts in all, also in that minute.</description></item>
/// <item><description><c>pre_stop</c>: limited to 30 s.</description></item>
/// <item><description><c>replicas</c> and <c>scale</c>: the instances are named <c>web</c>, <c>web-2</c> and so on.</description></item>
/// <item><description><c>logging</c>, <c>develop</c>, <c>blkio_config</c>, <c>mac_address</c>, and <c>deploy</c> except for limits,
/// replicas and restarts are ignored.</description></item>
/// </list>
/// </remarks>
public sealed record ComposeSpec : ITopologySpec
{
    /// <summary>The names that the docker command looks for by default. It merges that file with an override file, if there is one.</summary>
    private static readonly string[] _defaultFiles = ["compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"];
    private static readonly string[] _overrideFiles = ["compose.override.yaml", "compose.override.yml", "docker-compose.override.yaml", "docker-compose.override.yml"];

    /// <summary>Creates the spec of the file <c>compose.yaml</c>.</summary>
    public ComposeSpec()
    {
    }

    /// <summary>Creates the spec.</summary>
    /// <param name="file">The path of the file. See <see cref="File"/>.</param>
    /// <param name="profiles">The profiles to enable. See <see cref="Profiles"/>.</param>
    public ComposeSpec(string file, params IReadOnlyList<string> profiles)
    {
        File = file;
        Profiles = profiles;
    }

    /// <summary>
    /// The path of the file. A relative path is looked for in the directory of the test assembly and in those above it. Default:
    /// <c>compose.yaml</c>.
    /// </summary>
    public string File { get; init; } = "compose.yaml";

    /// <summary>
    /// Additional files that are merged into the first, as with several options <c>-f</c> of <c>docker compose</c>. Relative to the
    /// directory of the first. Default: those that the environment variable COMPOSE_FILE lists, otherwise <c>compose.override.yaml</c> if
    /// it exists next to a file with a usual name.
    /// </summary>
    public IReadOnlyList<string> OverrideFiles { get; init; } = [];

    /// <summary>
    /// The profiles to enable. Default: those that the environment variable COMPOSE_PROFILES lists, also in the file <c>.env</c>.
    /// </summary>
    public IReadOnlyList<string> Profiles { get; init; } = [];

    /// <summary>
    /// Whether published ports stay as they are in the file, for servers that send clients their own address. Default: false.
    /// </summary>
    public bool KeepPorts { get; init; }

    /// <summary>
    /// The mounted directories and files of this machine that services really change, for example <c>./reports</c>. Relative to the
    /// directory of <see cref="File"/>. Default: none; each writable mount gets a copy, which is deleted with the topology.
    /// </summary>
    /// <remarks>
    /// A real directory needs an engine on the local Linux machine. A copy is made when the services start. Those that mount the same path
    /// share it, while a mount of a parent or a subdirectory does not see its changes. Sockets, devices, <c>/proc</c> and <c>/sys</c> are
    /// mounted as they are.
    /// </remarks>
    public IReadOnlyList<string> WritableHostPaths { get; init; } = [];

    /// <summary>
    /// Unsupported keys that the tests do not need, for example <c>privileged</c>, or the name of an override file that is not read. Default: none; others
    /// are an error.
    /// </summary>
    public IReadOnlyCollection<string> IgnoredKeys { get; init; } = [];

    /// <summary>Changes the resulting topology, for example the readiness of an instance. Default: unchanged.</summary>
    public Func<TopologySpec, TopologySpec> Adjust { get; init; } = static topology => topology;

    /// <inheritdoc/>
    /// <exception cref="SpecException">The file is missing, invalid or uses unsupported keys; the message lists all problems with their lines.</exception>
    public TopologySpec ToTopologySpec()
    {
        var file = Locate();
        var problems = new ComposeProblems();
        var variables = ComposeProject.CreateVariables(Path.GetDirectoryName(file)!, problems);

        // Without any, the profile with an empty name is enabled, by which files mark what runs by default.
        var profiles = Profiles.Count > 0
            ? Profiles
            : (variables.Find("COMPOSE_PROFILES") ?? "").Split(',', StringSplitOptions.TrimEntries);
        return Adjust(ComposeTopology.Read(GetFiles(file, variables), variables, problems, profiles, this)) with { Source = this };
    }

    /// <inheritdoc/>
    IReadOnlyList<string> ITopologySpec.FindInputFiles()
    {
        var file = Locate();
        return GetFiles(file, ComposeProject.CreateVariables(Path.GetDirectoryName(file)!, new ComposeProblems()));
    }

    /// <summary>Returns whether both specs describe the same topology, so that fixtures can share it.</summary>
    public bool Equals(ComposeSpec? other) => Fingerprint.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(File, Profiles.Count, KeepPorts);

    /// <summary>Returns the files that belong together, as the docker command finds them.</summary>
    private List<string> GetFiles(string file, ComposeVariables variables)
    {
        var directory = Path.GetDirectoryName(file)!;
        if (OverrideFiles.Count > 0)
        {
            return [file, .. OverrideFiles.Select(name => Path.GetFullPath(name, directory))];
        }

        var separator = variables.Find("COMPOSE_PATH_SEPARATOR") is { Length: > 0 } given ? given : Path.PathSeparator.ToString();
        var listedFiles = (variables.Find("COMPOSE_FILE") ?? "").Split(separator, StringSplitOptions.RemoveEmptyEntries).Select(name => Path.GetFullPath(name, directory)).ToList();
        if (listedFiles.Contains(file))
        {
            return listedFiles;
        }

        var overrideFile = _overrideFiles.FirstOrDefault(name => System.IO.File.Exists(Path.Combine(directory, name)) && !IgnoredKeys.Contains(name));
        return _defaultFiles.Contains(Path.GetFileName(file)) && overrideFile is not null ? [file, Path.Combine(directory, overrideFile)] : [file];
    }

    private string Locate()
    {
        if (Path.IsPathRooted(File))
        {
            return File;
        }

        for (var directory = new DirectoryInfo(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            if ((File == _defaultFiles[0] ? _defaultFiles : [File]).Select(name => Path.GetFullPath(name, directory.FullName)).FirstOrDefault(System.IO.File.Exists) is { } path)
            {
                return path;
            }
        }

        throw new SpecException("Compose", [$"There is no file '{File}' in {AppContext.BaseDirectory} or a directory above it. Give its path."]);
    }
}
