namespace Armadillo.Testing.Postgres;

/// <summary>
/// An immutable description of an application under test, in any language, that has a separate database. Change it with <c>with</c>.
/// </summary>
/// <remarks>
/// <para>
/// The executable gets the environment variables <c>DATABASE_URL</c> (through PgBouncer when it runs), <c>DIRECT_URL</c>, <c>PORT</c>,
/// <c>HOST</c> and <c>INSTANCE_NAME</c>. In <see cref="Arguments"/>, <see cref="Environment"/> and commands, <c>{port}</c>, <c>{url}</c>,
/// <c>{directUrl}</c>, <c>{connectionString}</c> and <c>{directConnectionString}</c> are replaced; write <c>{{url}}</c> for the text
/// <c>{url}</c>.
/// </para>
/// <para>With Prisma, the pooled URL ends with <c>?pgbouncer=true</c>.</para>
/// </remarks>
/// <param name="Name">The name of the instance: 1 to 50 letters, digits, hyphens and underscores.</param>
/// <param name="Program">
/// The name of an executable on PATH, or a path. A relative path starts at <see cref="WorkingDirectory"/> in the copied folder, or else at
/// the current directory.
/// </param>
/// <param name="Arguments">The arguments, which are passed unchanged, without a shell or quoting.</param>
public sealed record ApplicationSpec(string Name, string Program, params IReadOnlyList<string> Arguments)
{
    /// <summary>
    /// The folder with the application, which is copied for this instance. A relative path starts at the directory of the test assembly.
    /// Variables of a file <c>.env</c> in it are kept, except those of the database and the port, which are set. Default: nothing is
    /// copied.
    /// </summary>
    public string? SourceDirectory { get; init; }

    /// <summary>The folder below <see cref="SourceDirectory"/> in which all commands run. Default: the folder itself.</summary>
    public string WorkingDirectory { get; init; } = "";

    /// <summary>
    /// Commands that install and build, each an executable and its arguments, for example <c>["npm", "ci"]</c>. Default: none.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<string>> BuildCommands { get; init; } = [];

    /// <summary>The command that migrates the database; <c>DATABASE_URL</c> is then the direct one. Default: none.</summary>
    public IReadOnlyList<string>? MigrationCommand { get; init; }

    /// <summary>Creates initial data after the migration, for example an account. Default: nothing.</summary>
    public Func<PostgresInstance, CancellationToken, Task>? Seed { get; init; }

    /// <summary>
    /// Whether the application uses Prisma, which needs <c>?pgbouncer=true</c> in the pooled address; other clients refuse it. Default: whether there is a file
    /// <c>schema.prisma</c>, or the <c>package.json</c> names <c>prisma</c> or <c>@prisma/client</c>.
    /// </summary>
    public bool? UsesPrisma { get; init; }

    /// <summary>Additional environment variables. Default: none.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>Files and folders that <see cref="PostgresApplication.RebuildAsync"/> keeps, for example <c>uploads</c>. Default: none.</summary>
    public IReadOnlyList<string> KeptPaths { get; init; } = [];

    /// <summary>A fixed port, 1024 to 65535. Applications may share it, but only one at a time can run on it. Default: any free port.</summary>
    public int? Port { get; init; }

    /// <summary>The first free port from this number on is used, 1024 to 65535. Default: any free port.</summary>
    public int? BasePort { get; init; }

    /// <summary>The condition that completes the start. By default, the application must accept connections.</summary>
    public Condition Readiness { get; init; } = Condition.Tcp();

    /// <summary>How the application's health is monitored. By default, it must accept a connection every five seconds.</summary>
    public HealthSpec? Health { get; init; }

    /// <summary>The time limit for each command and for the start. Default: 60 s; multiplied by the option TimeoutMultiplier.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Changes the resulting instance: limits, restart policy, stop signal. Default: unchanged.</summary>
    public Func<InstanceSpec, InstanceSpec> Adjust { get; init; } = static instance => instance;

    /// <summary>Creates the first account after the migration. Its variables are not written to <c>.env</c>.</summary>
    internal (IReadOnlyList<string> Command, Dictionary<string, string> Variables)? Account { get; init; }

    /// <exception cref="SpecException">Some values are invalid; the message lists all of them.</exception>
    internal void Validate()
    {
        var problems = new List<string>();
        foreach (var (name, port) in new[] { (nameof(Port), Port), (nameof(BasePort), BasePort) })
        {
            if (port is < 1024 or > 65535)
            {
                problems.Add($"{name} is {port}; it must be 1024 to 65535.");
            }
        }

        if (Port is not null && BasePort is not null)
        {
            problems.Add($"Both {nameof(Port)} and {nameof(BasePort)} are set; leave one out.");
        }

        if (SourceDirectory is not null && !Directory.Exists(Path.GetFullPath(SourceDirectory, AppContext.BaseDirectory)))
        {
            problems.Add($"{nameof(SourceDirectory)} '{Path.GetFullPath(SourceDirectory, AppContext.BaseDirectory)}' does not exist.");
        }

        if (BuildCommands.Any(command => command.Count == 0) || MigrationCommand is { Count: 0 })
        {
            problems.Add($"A command in {nameof(BuildCommands)} or {nameof(MigrationCommand)} is empty; its first item is the program.");
        }

        if (problems.Count > 0)
        {
            throw new SpecException($"Application '{Name}'", problems);
        }
    }
}
