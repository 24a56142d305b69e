using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Data;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Migrations;
using Armadillo.Testing.Postgres.Pooling;
using Armadillo.Testing.Postgres.Programs;
using Armadillo.Testing.Postgres.Wire;

namespace Armadillo.Testing.Postgres.Specs;

/// <summary>Builds the topology of a spec.</summary>
internal static partial class PostgresTopologyBuilder
{
    /// <summary>Also for every image: it fills the data directory later, when the configuration is already written.</summary>
    private const string DefaultTextSearchConfiguration = "pg_catalog.english";

    public const string Role = PgBouncerBuilder.DefaultServerName;

    /// <summary>Log lines that are caused by clients or by stopping the server.</summary>
    private static readonly string[] _harmlessLogTexts =
    [
        "terminating connection due to", "password authentication failed", "the database system is", "does not exist", "is not currently accepting connections", "canceling authentication",
    ];

    /// <summary>These settings lose data in a power failure, which is acceptable. Committed data survives a kill of the server.</summary>
    private static readonly Dictionary<string, string> _fastSettings = new(StringComparer.Ordinal)
    {
        ["fsync"] = "off",
        ["full_page_writes"] = "off",
        ["autovacuum"] = "off",
        ["jit"] = "off",
        ["wal_level"] = "minimal",
        ["max_wal_senders"] = "0",
        ["max_wal_size"] = "4GB",

        // The changes of the last test are read from there.
        ["wal_keep_size"] = "64MB",
        ["max_connections"] = "300",

        // Each new database causes some, which would hide the lines that matter.
        ["log_checkpoints"] = "off",

        // Readiness and failed migrations are recognised by the server's messages.
        ["lc_messages"] = "C",
        ["log_line_prefix"] = "%m [%p] %d ",
    };

    /// <summary>What the kit relies on, and the configuration of an image may change.</summary>
    private static readonly Dictionary<string, string> _imageSettings = new(StringComparer.Ordinal)
    {
        ["logging_collector"] = "off",
        ["log_destination"] = "stderr",
        ["log_min_messages"] = "warning",
        ["archive_mode"] = "off",
        ["ssl"] = "off",
    };

    /// <summary>
    /// The entry point of an image first starts a temporary server without a port, which logs that it is ready. The next one accepts
    /// connections before it serves them.
    /// </summary>
    private static readonly Condition _takesClients = Condition.When("the server takes clients", static async (context, token) =>
    {
        // This database exists before and after the renames of the start.
        await PostgresAccess.FromInstance((Instance)context.Target).ExecuteAsync("postgres", token, "SELECT 1").ConfigureAwait(false);
        return (true, "connected");
    });

    public static TopologySpec Build(PostgresSpec spec)
    {
        ShellVariables.HideFromNpgsql();
        if (spec.ExistingServer is not null)
        {
            return BuildExisting(spec, spec.ExistingServer);
        }

        var installation = spec.FindInstallation();
        var user = SystemUser.Find();
        var migrationInputs = spec.CacheMigrations && Migration.FindInputs(spec.Steps) is { } inputs
            ? [.. spec.Settings.Select(setting => $"{setting.Key}={setting.Value}").Order(StringComparer.Ordinal), .. spec.Extensions, .. inputs]
            : (IReadOnlyList<KeyPart>?)null;
        if (migrationInputs is not null && spec.Names.User != PostgresNames.Default.User)
        {
            migrationInputs = [$"user {spec.Names.User}", .. migrationInputs];
        }

        if (migrationInputs is not null && (spec.SeparateUser is not null || !spec.InheritRoles))
        {
            migrationInputs = [$"inherits no roles, application user {spec.SeparateUser}", .. migrationInputs];
        }

        if (migrationInputs is not null && spec.HasOrdinaryOwner)
        {
            migrationInputs = ["ordinary owner", .. migrationInputs];
        }

        var dumps = FindDumps(spec);
        if (migrationInputs is not null && dumps.Count > 0)
        {
            // In the templates of earlier releases, and in those for a superuser, the objects have the owner that the dump names.
            migrationInputs = ["owns dumps", .. migrationInputs];
        }

        var data = new DataDirectory(installation, user, spec.Locale, spec.Names.Superuser, spec.CacheDirectory, migrationInputs)
        {
            IsForThisRun = spec.Steps.Any(migration => migration.Code is not null),
        };
        var server = BuildServer(spec, installation, user, data);
        var topology = new TopologySpec
        {
            Name = spec.Name,
            ServerDescription = installation is null ? spec.Image : string.Create(CultureInfo.InvariantCulture, $"PostgreSQL {installation.Version}"),
            Instances = spec.PgBouncer ? [server, BuildPgBouncer()] : [server],
            Seeds = [new SeedStep("migrations", (instances, token) => SeedAsync((Instance)instances[0], token))],
            StartTimeout = spec.StartTimeout,
        };
        return spec.Replicas == 0 ? topology : AddReplicas(topology, spec, installation, user);

        InstanceSpec BuildPgBouncer() => PgBouncerBuilder.Build(
            user, spec.Name, allocation => GetAccess(spec, allocation), spec.PgBouncerImage, spec.PgBouncerSettings, spec.StartTimeout);

        async Task SeedAsync(Instance instance, CancellationToken token)
        {
            if (spec.Image is not null)
            {
                await CheckImageVersionAsync(spec.Image, spec.ImageVersion, instance, token).ConfigureAwait(false);
            }

            Migration.CreateReport(spec.Steps).Publish(instance);
            var plan = new MigrationPlan(
                spec.Extensions, spec.Steps, dumps, spec.CreateDataSource, () => installation, spec.InheritRoles)
            {
                HasOrdinaryOwner = spec.HasOrdinaryOwner,
            };
            await TemplateDatabase.CreateAsync(plan, data, instance, token).ConfigureAwait(false);
            await ApplyChoicesAsync(spec, PostgresAccess.FromInstance(instance), token).ConfigureAwait(false);
            await FinishMainDatabaseAsync(spec, instance, token).ConfigureAwait(false);
        }
    }

    /// <summary>Gives the main database what a copy of the template lacks, and refuses what would have no effect there.</summary>
    private static async Task FinishMainDatabaseAsync(PostgresSpec spec, Instance server, CancellationToken cancellationToken)
    {
        if (spec.Migrations.Count == 0)
        {
            return;
        }

        if (LogicalSlots.MayExist(server, spec.Settings))
        {
            await LogicalSlots.MoveToMainDatabaseAsync(PostgresAccess.FromInstance(server), cancellationToken).ConfigureAwait(false);
        }

        await UncopiedObjects.NoteAsync(server, cancellationToken).ConfigureAwait(false);
        await spec.RoleCheck.EnforceAsync(server, cancellationToken).ConfigureAwait(false);
    }

    private static List<Migration> FindDumps(PostgresSpec spec) =>
        spec is { OwnDumpedObjects: true, IsSuperuser: false } ? DumpOwnership.FindDumps(spec.Steps) : [];

    /// <exception cref="SpecException">The server is too old, or does not have the required version.</exception>
    private static async Task CheckImageVersionAsync(string image, int? required, Instance server, CancellationToken cancellationToken)
    {
        var client = new SuperuserClient(server, PostgresAccess.FromInstance(server));
        await using var closesClient = client.ConfigureAwait(false);
        var versions = await client.QueryAsync(
            "SELECT current_setting('server_version_num')::int / 10000", row => row.GetInt32(0), cancellationToken).ConfigureAwait(false);
        if (required is not null && versions[0] != required)
        {
            var problem = string.Create(
                CultureInfo.InvariantCulture,
                $"Version is {required}, which is not installed, and FallbackImage '{image}' has PostgreSQL {versions[0]}.");
            throw new SpecException("Postgres", [problem]);
        }

        if (versions[0] < PostgresInstallation.MinVersion)
        {
            var (found, needed) = (versions[0], PostgresInstallation.MinVersion);
            var problem =
                string.Create(CultureInfo.InvariantCulture, $"Image '{image}' has PostgreSQL {found}; {needed} or later is needed.");
            throw new SpecException("Postgres", [problem]);
        }
    }

    /// <summary>Runs at each start, so that the cached data serves other specs too, and has no chosen password.</summary>
    private static async Task ApplyChoicesAsync(PostgresSpec spec, PostgresAccess access, CancellationToken cancellationToken)
    {
        var names = access.Names;
        string?[] attributes =
        [
            AllowsReplication(spec) ? "REPLICATION" : null,
            spec.IsSuperuser ? "SUPERUSER" : null,
            spec.Password is null ? null : SqlText.PasswordClause(spec.Password),
        ];
        if (names.MaintenanceDatabase != PostgresNames.Default.MaintenanceDatabase)
        {
            await access.ExecuteAsync("template1", cancellationToken, $"ALTER DATABASE postgres RENAME TO {names.MaintenanceDatabase}")
                .ConfigureAwait(false);
        }

        string?[] statements =
        [
            string.Join(' ', attributes).Trim() is { Length: > 0 } text ? $"ALTER ROLE {PostgresAccess.Quote(names.User)} {text}" : null,
            names.ApplicationUser is { } role
                ? $"ALTER ROLE {PostgresAccess.Quote(role)} LOGIN VALID UNTIL 'infinity' {SqlText.PasswordClause(access.TestPassword)}"
                : null,
            names.MainDatabase == names.GetCopy(1)
                ? null
                : $"ALTER DATABASE {names.GetCopy(1)} RENAME TO {PostgresAccess.Quote(names.MainDatabase)}",
        ];
        try
        {
            await access.AdministerAsync(cancellationToken, [.. statements.OfType<string>()]).ConfigureAwait(false);
        }
        catch (Npgsql.PostgresException e) when (e.SqlState == Npgsql.PostgresErrorCodes.DuplicateDatabase)
        {
            throw new MigrationException($"A migration has created the database {names.MainDatabase}. {NamedDatabases.Remedy}", e);
        }
    }

    private static PostgresAccess GetAccess(PostgresSpec spec, InstanceAllocation server) =>
        PostgresAccess.FromFiles(server.Port, server.Directories, spec.Names, spec.Password);

    private static bool AllowsReplication(PostgresSpec spec) => spec.Settings.GetValueOrDefault("wal_level", "minimal") != "minimal";

    private static InstanceSpec BuildServer(PostgresSpec spec, PostgresInstallation? installation, SystemUser? user, DataDirectory data)
    {
        // An image has an entry point, which fills an empty data directory and passes options on.
        var (program, leadingArguments) = installation is null ? ("", []) : SystemUser.WrapServer(user, installation.ServerPath);
        return new InstanceSpec
        {
            Name = spec.Name,
            Role = Role,
            Program = program,
            Scheme = "postgresql",
            CreateProtocol = static () => new PostgresProtocol(),
            Container = spec.Image is null ? null : new ContainerSpec(spec.Image) { User = user?.ToContainerUser() },
            Arguments = plan => [.. leadingArguments, .. installation is null ? Array.Empty<string>() : ["-D", plan.Self.Directories.Data], "-c", $"config_file={GetConfigurationPath(plan)}"],
            WithheldVariables = ShellVariables.Names,
            Access = plan => GetAccess(spec, plan.Self).Describe(plan.Self.Port, isPooled: false, spec.PgBouncer),
            Environment = plan => installation is null ? GetContainerEnvironment(spec, plan) : GetProcessEnvironment(),
            Prepare = async (plan, token) =>
            {
                // First, so that the user owns the data directory before it is filled.
                await SystemUser.GrantAccessAsync(user, plan, token).ConfigureAwait(false);
                var password = await data.PrepareAsync(plan.Self, token).ConfigureAwait(false);
                var configuration = ComposeConfiguration(spec, plan, plan.Self.Directories.Data, replicaSettings: []);
                await WriteFilesAsync(spec, plan, configuration, password, token).ConfigureAwait(false);
            },

            Readiness = WhenReady(spec, "database system is ready to accept connections"),
            StartTimeout = spec.StartTimeout,
            IsImportantLogLine = line => (line.Contains(" FATAL: ", StringComparison.Ordinal) || line.Contains(" PANIC: ", StringComparison.Ordinal)) && !_harmlessLogTexts.Any(text => line.Contains(text, StringComparison.Ordinal)),
            HarmlessLogTexts = _harmlessLogTexts,

            // SIGTERM would wait until every client has disconnected.
            Stop = new StopSpec
            {
                Signal = ProcessSignal.Interrupt,
                IsSignalExitClean = false,

                // Ctrl+C would reach all processes of the server, and SIGINT means something else to each of them.
                Request = OperatingSystem.IsWindows() && installation is not null ? installation.RequestStopAsync : null,
            },
            DropAdministratorRights = OperatingSystem.IsWindows(),
        };
    }

    /// <summary>The log line is the faster sign, but the spec's settings may hide it.</summary>
    private static Condition WhenReady(PostgresSpec spec, string logLine) =>
        spec.Settings.Keys.Any(name => name is "logging_collector" or "log_destination" or "log_min_messages" or "lc_messages")
            ? _takesClients
            : Condition.LogLine(logLine).Then(spec.Image is null ? Condition.Tcp() : _takesClients);

    /// <summary>Without a locale, macOS looks one up in a second thread, and the server refuses to run with threads.</summary>
    private static IEnumerable<KeyValuePair<string, string>> GetProcessEnvironment() =>
        OperatingSystem.IsMacOS() ? [new("LC_ALL", "C")] : [];

    private static IEnumerable<KeyValuePair<string, string>> GetContainerEnvironment(PostgresSpec spec, PlanContext plan) =>
    [
        new("PGDATA", plan.Self.Directories.Data),
        new("POSTGRES_USER", spec.Names.Superuser),
        new("POSTGRES_DB", PostgresNames.Default.MaintenanceDatabase),
        new("POSTGRES_PASSWORD", File.ReadAllText(PostgresAccess.GetPasswordFile(plan.Self.Directories))),
        new("POSTGRES_INITDB_ARGS", $"--no-sync --encoding=UTF8 --locale={spec.Locale}"),
    ];

    private static async Task WriteFilesAsync(
        PostgresSpec spec, PlanContext plan, string configuration, string password, CancellationToken cancellationToken)
    {
        var addresses = PostgresAccess.GetClientAddresses(plan);
        var rules = $"host all all {addresses} scram-sha-256\n"
            + (spec.Image is null ? "" : "local all all trust\n")
            + (spec.Replicas == 0 ? "" : $"host replication all {addresses} scram-sha-256\n");
        var directories = plan.Self.Directories;
        await WriteReadableAsync(GetConfigurationPath(plan), configuration, cancellationToken).ConfigureAwait(false);
        await WriteReadableAsync(Path.Combine(directories.Root, "pg_hba.conf"), rules, cancellationToken).ConfigureAwait(false);
        await SecretFile.WriteAsync(PostgresAccess.GetPasswordFile(directories), password, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Writes a file that the server can read as another user, whatever the umask is.</summary>
    private static async Task WriteReadableAsync(string path, string text, CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(path, text, cancellationToken).ConfigureAwait(false);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        }
    }

    /// <summary>Returns what <c>initdb</c> has chosen for the locale. The file in which it stands is not used.</summary>
    private static string FindTextSearchConfiguration(string dataDirectory) => Path.Combine(dataDirectory, "postgresql.conf") is var file && File.Exists(file)
        && TextSearchConfiguration().Match(File.ReadAllText(file)) is { Success: true } match ? match.Groups["name"].Value : DefaultTextSearchConfiguration;

    [GeneratedRegex("^default_text_search_config = '(?<name>[^']+)'", RegexOptions.Multiline)]
    private static partial Regex TextSearchConfiguration();

    private static string GetConfigurationPath(PlanContext plan) => Path.Combine(plan.Self.Directories.Root, "postgresql.conf");

    private static string ComposeConfiguration(
        PostgresSpec spec, PlanContext plan, string primaryData, Dictionary<string, string> replicaSettings)
    {
        var settings = new Dictionary<string, string>(_fastSettings, StringComparer.Ordinal);
        if (spec.Image is not null)
        {
            // First, so that all other settings override it. It has what the image needs, such as its shared_preload_libraries.
            var imageFile = plan.Self.GetServerPath(Path.Combine(plan.Self.Directories.Data, "postgresql.conf"));
            settings = new([new("include_if_exists", imageFile), .. _imageSettings, .. _fastSettings], StringComparer.Ordinal);
        }

        if (spec.Image is null && !OperatingSystem.IsWindows())
        {
            // A killed server cannot remove its segments from /dev/shm. These are files in its data directory.
            settings["dynamic_shared_memory_type"] = "mmap";
        }

        settings["default_text_search_config"] =
            spec.Image is null ? FindTextSearchConfiguration(primaryData) : DefaultTextSearchConfiguration;
        if (AllowsReplication(spec))
        {
            // Clients that follow the changes are such senders.
            settings.Remove("max_wal_senders");
        }

        if (spec.Replicas > 0)
        {
            settings["wal_level"] = "replica";
            settings.Remove("max_wal_senders");

            // After a fault, a replica would wait 5 s before it connects again.
            settings["wal_retrieve_retry_interval"] = "200ms";
        }

        var requested = spec.Settings.Where(setting => spec.Replicas == 0 || setting.Key != SynchronousStandbys);
        foreach (var (name, value) in requested.Concat(replicaSettings))
        {
            settings[name] = value;
        }

        settings["listen_addresses"] = plan.Self.ListenAddress;
        settings["port"] = plan.Self.Port.ToString(CultureInfo.InvariantCulture);
        settings["unix_socket_directories"] = spec.Image is null ? "" : ClientPrograms.SocketDirectory;
        settings["hba_file"] = plan.Self.GetServerPath(Path.Combine(plan.Self.Directories.Root, "pg_hba.conf"));
        var text = new StringBuilder();
        foreach (var (name, value) in settings)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"{name} = '{value.Replace("\\", @"\\", StringComparison.Ordinal).Replace("'", "''", StringComparison.Ordinal)}'");
        }

        return text.ToString();
    }
}
