using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Applications;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres;

/// <summary>
/// An application under test, with its database. A running application is an instance of the server's topology, with logs, health checks
/// and crash reports.
/// </summary>
public sealed class PostgresApplication
{
    private readonly PostgresServer _server;
    private readonly ApplicationFiles _files;
    private readonly PostgresDatabase _peerDatabase;
    private int _commandCount;
    private int? _requestedPort;

    internal PostgresApplication(ApplicationSpec spec, PostgresServer server, PostgresInstance database)
    {
        Spec = spec;
        Database = database;
        database.ReadApplicationState = () => State;
        _server = server;
        _peerDatabase = server.GetForPeers(database);
        _files = new ApplicationFiles(spec, Path.Combine(server.Topology.Workspace.Directory, "applications", spec.Name));
    }

    /// <summary>The spec.</summary>
    public ApplicationSpec Spec { get; }

    /// <summary>The application's database.</summary>
    public PostgresInstance Database { get; }

    /// <summary>
    /// The application's instance and log, which remain available after a stop, or <see langword="null"/> before the first start.
    /// </summary>
    public Instance? Instance { get; private set; }

    /// <summary>The address at which tests reach the application, for example <c>http://127.0.0.1:24017/</c>.</summary>
    /// <exception cref="InvalidOperationException">The application was never started.</exception>
    public Uri Address => Instance?.ClientEndpoint is { } endpoint
        ? new UriBuilder("http", endpoint.Host, endpoint.Port).Uri
        : throw new InvalidOperationException($"Application '{Spec.Name}' was never started.");

    /// <summary>The current state of the application.</summary>
    public ApplicationState State => Instance switch
    {
        null => ApplicationState.NeverStarted,
        { State: InstanceState.Crashed } => ApplicationState.Crashed,
        { State: InstanceState.Stopped or InstanceState.Created } => ApplicationState.Stopped,
        { Health: InstanceHealth.Unhealthy } => ApplicationState.Unhealthy,
        _ => ApplicationState.Running,
    };

    /// <summary>Starts the application and waits until it is ready. Does nothing if it is already running.</summary>
    /// <param name="port">A port for this and later starts, 1024 to 65535. Default: as in the spec.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="SpecException">The port is in use; the message says by which process.</exception>
    /// <exception cref="InstanceCrashedException">The application exited during its start.</exception>
    /// <exception cref="TimeoutException">The application did not become ready in time.</exception>
    public async Task StartAsync(int? port = null, CancellationToken cancellationToken = default)
    {
        if (State is ApplicationState.Running or ApplicationState.Unhealthy)
        {
            return;
        }

        if (port is < 1024 or > 65535)
        {
            throw new ArgumentOutOfRangeException(nameof(port), port, "A port for an application must be 1024 to 65535.");
        }

        await RemoveInstanceAsync(cancellationToken).ConfigureAwait(false);
        _requestedPort = port ?? _requestedPort;
        Instance = await _server.Topology.AddInstanceAsync(CreateInstanceSpec(_requestedPort ?? Spec.Port), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stops the application gracefully, and keeps its database and files. Does nothing if it is not running.</summary>
    public Task StopAsync(CancellationToken cancellationToken = default) => RemoveInstanceAsync(cancellationToken);

    /// <summary>
    /// Installs the current contents of the source directory and starts the application. The data, <see cref="ApplicationSpec.KeptPaths"/>,
    /// the values in <c>.env</c> and the port are kept. If a step fails, the files, the data and the running state are restored.
    /// </summary>
    /// <param name="migrate">Whether the database is migrated, too.</param>
    /// <param name="cancellationToken">Cancels the rebuild. The application then runs as before.</param>
    public async Task RebuildAsync(bool migrate = false, CancellationToken cancellationToken = default)
    {
        var port = Instance?.Endpoint?.Port;
        var wasRunning = State is ApplicationState.Running or ApplicationState.Unhealthy;
        var previousCopy = await _files.CopyAsync(cancellationToken).ConfigureAwait(false);
        DatabaseSnapshot? snapshot = null;
        try
        {
            // The old version keeps running until the new one is built.
            await BuildAsync(cancellationToken).ConfigureAwait(false);
            await StopAsync(cancellationToken).ConfigureAwait(false);
            await (previousCopy is null ? Task.CompletedTask : _files.CopyKeptFilesAsync(previousCopy, cancellationToken)).ConfigureAwait(false);
            if (migrate)
            {
                snapshot = await Database.TakeSnapshotAsync(cancellationToken).ConfigureAwait(false);
                await MigrateAsync(cancellationToken).ConfigureAwait(false);
            }

            await StartAsync(port, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await StopAsync(CancellationToken.None).ConfigureAwait(false);
            _files.RollBack(previousCopy);
            await (snapshot is null ? Task.CompletedTask : Database.RestoreAsync(snapshot, CancellationToken.None)).ConfigureAwait(false);
            await (wasRunning ? StartAsync(port, CancellationToken.None) : Task.CompletedTask).ConfigureAwait(false);
            throw;
        }
        finally
        {
            if (snapshot is not null)
            {
                await snapshot.DisposeAsync().ConfigureAwait(false);
            }
        }

        try
        {
            ApplicationFiles.Delete(previousCopy);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It is deleted with the topology's directory at the latest.
        }
    }

    /// <summary>Stops the application and deletes its database and files.</summary>
    public async Task DeleteAsync(CancellationToken cancellationToken = default)
    {
        await StopAsync(cancellationToken).ConfigureAwait(false);
        await Database.DeleteAsync(cancellationToken).ConfigureAwait(false);
        ApplicationFiles.Delete(_files.CurrentCopy);
    }

    internal async Task InstallAsync(CancellationToken cancellationToken)
    {
        await _files.CopyAsync(cancellationToken).ConfigureAwait(false);
        await BuildAsync(cancellationToken).ConfigureAwait(false);
        await MigrateAsync(cancellationToken).ConfigureAwait(false);
        if (Spec.Account is var (command, variables))
        {
            await RunAsync("account", command, cancellationToken, variables).ConfigureAwait(false);
        }

        await (Spec.Seed?.Invoke(Database, cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
    }

    private async Task BuildAsync(CancellationToken cancellationToken)
    {
        foreach (var command in Spec.BuildCommands)
        {
            await RunAsync("build", command, cancellationToken).ConfigureAwait(false);
        }
    }

    private Task MigrateAsync(CancellationToken cancellationToken) => Spec.MigrationCommand is { } command ? RunAsync("migrate", command, cancellationToken) : Task.CompletedTask;

    /// <summary>Runs a command as an instance of the topology, so that its output is captured and no process outlives it.</summary>
    private async Task RunAsync(
        string step, IReadOnlyList<string> command, CancellationToken cancellationToken, Dictionary<string, string>? secrets = null)
    {
        var variables = BuildEnvironment(port: 0, useDirectConnection: true);
        await _files.WriteVariablesAsync(variables, cancellationToken).ConfigureAwait(false);
        var instance = await _server.Topology.AddInstanceAsync(
            new InstanceSpec
            {
                Name = string.Create(CultureInfo.InvariantCulture, $"{Spec.Name}-{step}-{++_commandCount}"),
                Role = "application",
                Program = _files.Locate(command[0]),
                Arguments = _ => command.Skip(1).Select(argument => ReplacePlaceholders(argument, port: 0)),
                Environment = _ => variables.Concat(secrets ?? []),
                WithheldVariables = ShellVariables.Names,
                Ports = [],
                WorkingDirectory = _files.WorkingDirectory,
                RunsToCompletion = true,
                StartTimeout = Spec.StartTimeout,
            },
            cancellationToken).ConfigureAwait(false);
        await _server.Topology.RemoveInstanceAsync(instance, cancellationToken).ConfigureAwait(false);
    }

    private InstanceSpec CreateInstanceSpec(int? port) => Spec.Adjust(new InstanceSpec
    {
        Name = Spec.Name,
        Role = "application",
        Program = _files.Locate(Spec.Program),
        Arguments = plan => Spec.Arguments.Select(argument => ReplacePlaceholders(argument, plan.Self.Port)),
        Environment = plan => BuildEnvironment(plan.Self.Port, useDirectConnection: false),
        WithheldVariables = ShellVariables.Names,
        Prepare = (plan, token) => _files.WriteVariablesAsync(BuildEnvironment(plan.Self.Port, useDirectConnection: false), token),
        Ports = [new PortSpec("main", port) { PreferredNumber = port is null ? Spec.BasePort : null }],
        Scheme = "http",
        DependsOn = [Dependency.OnInstance((_server.PgBouncer ?? _server.Instance).Name)],
        WorkingDirectory = _files.WorkingDirectory,
        Readiness = Spec.Readiness,
        Health = Spec.Health ?? new HealthSpec { Condition = Condition.Tcp() },
        StartTimeout = Spec.StartTimeout,
        Stop = new StopSpec { IsSignalExitClean = true, CleanExitCodes = [0, 143] },
    });

    private async Task RemoveInstanceAsync(CancellationToken cancellationToken)
    {
        if (Instance is { } instance && _server.Topology.Instances.Contains(instance))
        {
            await _server.Topology.RemoveInstanceAsync(instance, cancellationToken).ConfigureAwait(false);
        }
    }

    private Dictionary<string, string> BuildEnvironment(int port, bool useDirectConnection)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["DATABASE_URL"] = useDirectConnection ? _peerDatabase.Url : RuntimeDatabaseUrl,
            ["DIRECT_URL"] = _peerDatabase.Url,
            ["PORT"] = port.ToString(CultureInfo.InvariantCulture),
            ["HOST"] = "127.0.0.1",
            ["INSTANCE_NAME"] = Spec.Name,
        };
        foreach (var (name, value) in Spec.Environment)
        {
            variables[name] = ReplacePlaceholders(value, port);
        }

        return variables;
    }

    private string RuntimeDatabaseUrl => _server.PgBouncer is null ? _peerDatabase.Url
        : Spec.UsesPrisma ?? PrismaDetection.IsUsedIn(_files.WorkingDirectory) ? $"{_peerDatabase.PooledUrl}?pgbouncer=true"
        : _peerDatabase.PooledUrl;

    private string ReplacePlaceholders(string text, int port) => PlaceholderText.Fill(text, new Dictionary<string, string>
    {
        ["port"] = port.ToString(CultureInfo.InvariantCulture),
        ["url"] = RuntimeDatabaseUrl,
        ["directUrl"] = _peerDatabase.Url,
        ["connectionString"] = _server.PgBouncer is null ? _peerDatabase.ConnectionString : _peerDatabase.PooledConnectionString,
        ["directConnectionString"] = _peerDatabase.ConnectionString,
    });
}

/// <summary>Runs applications under test on a server.</summary>
public static class PostgresServerExtensions
{
    /// <summary>
    /// Creates the database of an application, copies and builds it, migrates the database over the direct connection, and starts the application on the
    /// pooled one.
    /// </summary>
    /// <param name="server">The server.</param>
    /// <param name="spec">The application.</param>
    /// <param name="cancellationToken">Cancels the operation; everything is removed again.</param>
    /// <exception cref="SpecException">The spec is invalid, or cannot be run on this machine.</exception>
    /// <exception cref="InstanceCrashedException">A command failed, or the application ended during its start; the message has its last log lines.</exception>
    public static Task<PostgresApplication> StartApplicationAsync(this PostgresServer server, ApplicationSpec spec, CancellationToken cancellationToken = default) =>
        CreateAsync(server, spec, starts: true, cancellationToken);

    /// <summary>Installs an application without starting it.</summary>
    /// <inheritdoc cref="StartApplicationAsync"/>
    public static Task<PostgresApplication> InstallApplicationAsync(this PostgresServer server, ApplicationSpec spec, CancellationToken cancellationToken = default) =>
        CreateAsync(server, spec, starts: false, cancellationToken);

    private static async Task<PostgresApplication> CreateAsync(PostgresServer server, ApplicationSpec spec, bool starts, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(server);
        ArgumentNullException.ThrowIfNull(spec);
        spec.Validate();
        var application = new PostgresApplication(spec, server, await server.Instances.CreateAsync(spec.Name, cancellationToken).ConfigureAwait(false));
        try
        {
            await application.InstallAsync(cancellationToken).ConfigureAwait(false);
            await (starts ? application.StartAsync(cancellationToken: cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
            return application;
        }
        catch
        {
            await application.DeleteAsync(CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }
}
