using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Copies;
using Armadillo.Testing.MariaDb.Launch;
using Armadillo.Testing.MariaDb.Reset;
using Armadillo.Testing.MariaDb.Sql;
using Microsoft.Extensions.DependencyInjection;

[assembly: UpCommand<Armadillo.Testing.MariaDb.MariaDbSpec>("mariadb")]

namespace Armadillo.Testing.MariaDb;

/// <summary>A MariaDB server for tests. Immutable; change it with <c>with</c>.</summary>
public sealed record MariaDbSpec : ITopologySpec
{
    [FingerprintIgnore]
    private ImmutableHashSet<string> _assignedProperties = [];

    /// <summary>Name of the server, also for the other servers of a <see cref="SystemSpec"/>. Default: <c>mariadb</c>.</summary>
    public string Name { get; init; } = "mariadb";

    /// <summary>What a new test database contains, in this order. Default: nothing.</summary>
    public IReadOnlyList<MariaDbMigration> Migrations { get; init; } = [];

    /// <summary>Runs the server from an image, for example <c>mariadb:11</c>. Default: the installed program.</summary>
    public string? Image { get; init => field = Assign(value); }

    /// <summary>More options of the server, for example <c>--sql-mode=ANSI</c>. Default: none.</summary>
    public IReadOnlyList<string> Arguments { get; init => field = Assign(value); } = [];

    /// <inheritdoc/>
    public TopologySpec ToTopologySpec()
    {
        SeedStep[] timeZones = Image is null
            ? []
            : [CreateStep("time zones", static (server, token) => new ClientPrograms(server).LoadTimeZonesAsync(token))];
        return new TopologySpec
        {
            Name = Name,
            Source = this,
            ServerDescription = Image ?? "MariaDB",
            Instances = [ServerLaunch.CreateSpec(Name, Image, Arguments)],
            Seeds =
            [
                .. timeZones,
                CreateStep(ServerLaunch.Database, CreateDatabaseAsync),
                .. Migrations.Select(migration => CreateStep($"migration '{migration.Name}'", migration.RunAsync)),
                CreateStep("template", static (server, token) => new DatabaseTemplate(server).SaveAsync(token)),
            ],
        };
    }

    /// <summary>Whether both describe the same server and data, so that fixtures can share it.</summary>
    public bool Equals(MariaDbSpec? other) => SpecEquality.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Image, Migrations.Count);

    static bool ITopologySpec.SharesEqualServers => true;

    IReadOnlyCollection<string> ITopologySpec.AssignedProperties => _assignedProperties;

    IReadOnlyList<string> ITopologySpec.FindInputFiles() => [.. Migrations.SelectMany(migration => migration.FindInputFiles()).Distinct()];

    void ITopologySpec.AddServices(IServiceCollection services) => services
        .AddKit<MariaDbSpec, MariaDbServer>(CreateServer, static server => server.Baseline.DisposeAsync())
        .WithTestResource(
            static (server, token) => server.CreateDatabaseAsync(token), static (server, test) => server.DropDatabaseAsync(test))
        .WithBaseline(static server => server.Baseline)
        .WithBundleSection(
            "MariaDB queries", static server => server.Instance, static (server, token) => server.DescribeQueriesAsync(token));

    static void ITopologySpec.AddConfigurationSections(IServiceCollection services) => services.AddArmadilloSection<MariaDbSpec>("MariaDb");

    private static MariaDbServer CreateServer(IServiceProvider services, Topology topology, MariaDbSpec spec) =>
        new(topology[spec.Name], new MariaDbBaseline(topology, topology[spec.Name], services.GetRequiredService<TimeProvider>()));

    private static SeedStep CreateStep(string name, Func<Instance, CancellationToken, Task> runAsync) =>
        new(name, (instances, token) => runAsync((Instance)instances[0], token));

    private static async Task CreateDatabaseAsync(Instance server, CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await session.ExecuteAsync($"CREATE DATABASE {ServerLaunch.Database}", cancellationToken).ConfigureAwait(false);
    }

    private T Assign<T>(T value, [CallerMemberName] string property = "")
    {
        _assignedProperties = _assignedProperties.Add(property);
        return value;
    }
}
