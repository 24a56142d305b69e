using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Baselines;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Copies;
using Armadillo.Testing.MariaDb.Existing;
using Armadillo.Testing.MariaDb.Launch;
using Armadillo.Testing.MariaDb.Ownership;
using Armadillo.Testing.MariaDb.Scripts;
using Microsoft.Extensions.DependencyInjection;

[assembly: UpCommand<Armadillo.Testing.MariaDb.MariaDbSpec>("mariadb")]

namespace Armadillo.Testing.MariaDb;

/// <summary>A MariaDB or MySQL server for tests. The spec is immutable; change it with <c>with</c>.</summary>
public sealed record MariaDbSpec : ITopologySpec
{
    private const string DefaultName = "app";

    [FingerprintIgnore]
    private PropertyAssignments _assigned;

    /// <summary>The name of the server, also for the other servers of a <see cref="SystemSpec"/>. Default: <c>mariadb</c>.</summary>
    public string Name { get; init; } = "mariadb";

    /// <summary>The migrations that prepare the test databases, in order. Default: none.</summary>
    public IReadOnlyList<MariaDbMigration> Migrations { get; init; } = [];

    /// <summary>The name of the main database. Default: <c>app</c>; a unique name on an <see cref="ExistingServer"/>.</summary>
    public string? Database { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// The user of tests and applications. Default: <c>root</c>, or <c>app</c> when <see cref="Superuser"/> is off; a unique name on an
    /// <see cref="ExistingServer"/>.
    /// </summary>
    public string? User { get; init => field = _assigned.Add(value); }

    /// <summary>The password of <see cref="User"/>. Default: a random one.</summary>
    public string? Password { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Whether <see cref="User"/> has all global privileges, and not only those on the main database and the test databases. On an
    /// <see cref="ExistingServer"/>, the user gets them after the migrations. By default, only <c>root</c> has them.
    /// </summary>
    public bool? Superuser { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Runs the server from an image, for example <c>mariadb:11</c> or <c>mysql:8.4</c>. Default: the installed executable.
    /// </summary>
    public string? Image { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// The path or name of <c>mariadbd</c> or MySQL's <c>mysqld</c>; with <see cref="Image"/>, in the image. Client tools are searched for
    /// in the same directory first. Default: <c>mariadbd</c>; in an image that lacks it, <c>mysqld</c>.
    /// </summary>
    public string? Executable { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Uses an existing server, instead of <see cref="Image"/> or <see cref="Executable"/>: an administrator's connection string, or
    /// <c>mysql://user:password@host:port</c>. The library creates databases and a user there, and removes them. Default: none.
    /// </summary>
    public string? ExistingServer { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Options of the server without dashes, for example <c>sql_mode</c>. They override those of this library. Default: none.
    /// </summary>
    public IReadOnlyDictionary<string, string> Settings { get; init => field = _assigned.Add(value); } = new Dictionary<string, string>();

    /// <summary>Additional options of the server, for example <c>--sql-mode=ANSI</c>. Default: none.</summary>
    public IReadOnlyList<string> Arguments { get; init => field = _assigned.Add(value); } = [];

    /// <summary>
    /// Tables and sequences that the reset leaves alone, for example <c>qrtz_*</c>, or <c>jobs.*</c> for a whole database. An asterisk
    /// matches any text. Waits for an idle system ignore them too. Default: none.
    /// </summary>
    [ListSetting]
    public IReadOnlyList<string> ExcludeFromReset { get; init => field = _assigned.Add(value); } = [];

    /// <summary>
    /// Whether the reset empties new tables and keeps them, with new views, for an application that creates its schema at first use.
    /// Default: false; a change of the schema takes the slow path, which removes them.
    /// </summary>
    public bool KeepNewObjects { get; init => field = _assigned.Add(value); }

    /// <summary>The time limit for the whole start. Default: 60 s; multiplied by the option TimeoutMultiplier.</summary>
    public TimeSpan StartTimeout { get; init => field = _assigned.Add(value); } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Changes the resulting topology, for example with <see cref="TopologySpec.ReplaceInstances"/>. Use this for health checks, limits,
    /// restart policies, dependencies and forbidden log texts. Default: unchanged.
    /// </summary>
    public Func<TopologySpec, TopologySpec> Adjust { get; init; } = static topology => topology;

    /// <inheritdoc/>
    public TopologySpec ToTopologySpec()
    {
        if (MariaDbSpecProblems.Find(this).ToList() is [_, ..] problems)
        {
            throw new SpecException("MariaDb", problems);
        }

        var existing = CreateLeaseRequest();
        SeedStep[] timeZones = existing is not null || Image is null
            ? []
            : [CreateStep("time zones", static (server, token) => new ClientPrograms(server).LoadTimeZonesAsync(token))];
        SeedStep[] database = existing is not null ? [] : [CreateStep(Database ?? DefaultName, CreateLaunch().CreateDatabaseAsync)];
        SeedStep[] checksum = existing is { Database: not null }
            ? [CreateStep("checksum", static (server, token) => new MainDatabase(server).RecordContentsAsync(token))]
            : [];
        SeedStep[] privileges = existing is { IsSuperuser: true }
            ? [CreateStep("privileges", static (server, token) => new MainDatabase(server).PromoteUserAsync(token))]
            : [];
        SeedStep[] result = existing is null && Migrations.Count > 0
            ? [CreateStep("check of the migrations", CheckMigrationsAsync)]
            : [];
        var topology = new TopologySpec
        {
            Name = Name,
            ServerDescription = existing is null
                ? Image ?? Executable ?? "MariaDB"
                : $"existing server at {Login.Parse(existing.Administrator).Address}",
            Instances = [existing is null ? CreateLaunch().CreateSpec() : ExistingServerLease.CreateSpec(Name, existing)],
            Seeds =
            [
                .. timeZones,
                .. database,
                .. Migrations.Select(migration => CreateStep($"migration '{migration.Name}'", migration.RunAsync)),
                .. result, .. checksum, .. privileges,
                CreateStep("template", static (server, token) => new DatabaseTemplate(server).SaveAsync(token)),
            ],
        };
        return Adjust(topology.WithStartTimeout(StartTimeout)) with { Source = this };
    }

    /// <summary>Returns the name. The other properties may hold passwords.</summary>
    public override string ToString() => $"{nameof(MariaDbSpec)} {{ Name = {Name} }}";

    /// <summary>Returns whether both specs describe the same server and data, so that fixtures can share it.</summary>
    public bool Equals(MariaDbSpec? other) => SpecEquality.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Image, Migrations.Count);

    static bool ITopologySpec.SharesEqualServers => true;

    IReadOnlyCollection<string> ITopologySpec.AssignedProperties => _assigned.Names;

    IReadOnlyList<string> ITopologySpec.FindInputFiles() => [.. Migrations.SelectMany(migration => migration.FindInputFiles()).Distinct()];

    void ITopologySpec.AddServices(IServiceCollection services) => services
        .AddKit<MariaDbSpec, MariaDbServer>(CreateServer, static server => server.Baselines.DisposeAsync())
        .WithRecordReader(static server => server.Instance, static server => server.CreateRecordReader())
        .WithLockProbe(static server => [server.Instance], static (server, _, id, token) => server.IsWaitingForLockAsync(id, token))
        .WithTestResource(
            static (server, token) => server.CreateTestDatabaseAsync(token), static (_, test) => test.DisposeAsync().AsTask())
        .WithBaseline(static server => server.Baselines.Create())
        .WithActivityProbe(static server => server.Instance, static server => server.CreateProbe())
        .WithBundleSection(
            "MariaDB queries", static server => server.Instance, static (server, token) => server.DescribeQueriesAsync(token));

    static void ITopologySpec.AddConfigurationSections(IServiceCollection services) => services.AddArmadilloSection<MariaDbSpec>("MariaDb");

    private static MariaDbServer CreateServer(IServiceProvider services, Topology topology, MariaDbSpec spec)
    {
        var context = spec.GetContext(topology[spec.Name]) with
        {
            Exclusions = new ResetExclusions(spec.ExcludeFromReset),
            KeepsNewObjects = spec.KeepNewObjects,
        };
        return new MariaDbServer(context, new SqlBaselines(topology, context, services.GetRequiredService<TimeProvider>()));
    }

    private Task CheckMigrationsAsync(ServerContext server, CancellationToken cancellationToken) =>
        MigrationResult.ThrowIfTablesAreElsewhereAsync(
            server, [.. Migrations.SelectMany(migration => migration.FindUsedDatabases())], cancellationToken);

    private SeedStep CreateStep(string name, Func<ServerContext, CancellationToken, Task> runAsync) =>
        new(name, (instances, token) => runAsync(GetContext((Instance)instances[0]), token));

    private ServerContext GetContext(Instance server) =>
        server.Plan.Lease is ExistingServerLease lease ? lease.GetContext(server) : CreateLaunch().GetContext(server);

    private ServerLaunch CreateLaunch() => new(new ServerOptions
    {
        Name = Name,
        Image = Image,
        Executable = Executable,
        Arguments = [.. Settings.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(ToOption), .. Arguments],
        Database = Database ?? DefaultName,
        User = User ?? (Superuser == false ? DefaultName : ServerOptions.Root),
        Password = Password,
        IsSuperuser = Superuser ?? User is null or ServerOptions.Root,
    });

    /// <summary>The names of environment variables are usually in upper case, which the server does not accept.</summary>
    private static string ToOption(KeyValuePair<string, string> setting) => $"--{setting.Key.ToLowerInvariant()}={setting.Value}";

    private LeaseRequest? CreateLeaseRequest() => string.IsNullOrEmpty(ExistingServer) ? null : new LeaseRequest
    {
        Administrator = ServerAddress.ToConnectionString(ExistingServer)!,
        Database = Database,
        User = User,
        Password = Password,
        IsSuperuser = Superuser == true,
        Executable = Executable,
    };
}
