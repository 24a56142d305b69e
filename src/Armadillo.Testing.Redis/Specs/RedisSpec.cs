using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Baselines;
using Armadillo.Testing.Redis.Idle;
using Armadillo.Testing.Redis.Specs;
using Microsoft.Extensions.DependencyInjection;

[assembly: UpCommand<Armadillo.Testing.Redis.RedisSpec>("redis")]

namespace Armadillo.Testing.Redis;

/// <summary>A Redis server for tests. The spec is immutable; change it with <c>with</c>.</summary>
public sealed record RedisSpec : ITopologySpec
{
    [FingerprintIgnore]
    private PropertyAssignments _assigned;

    /// <summary>The name of the server, also for the other servers of a <see cref="SystemSpec"/>. Default: <c>redis</c>.</summary>
    public string Name { get; init; } = "redis";

    /// <summary>
    /// Runs the server from an image, for example <c>redis:8</c> or <c>valkey/valkey:8</c>, with the modules that the official images load.
    /// Default: none.
    /// </summary>
    public string? Image { get; init => field = _assigned.Add(value); }

    /// <summary>The executable: a path, or a name on PATH, for example <c>valkey-server</c>. Default: <c>redis-server</c>.</summary>
    public string? Executable { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Uses an existing server: <c>redis://[user:password@]host:port</c>, or a connection string of StackExchange.Redis. Only empty
    /// databases are used there. This takes precedence over <see cref="Image"/> and <see cref="Executable"/>. Default: none.
    /// </summary>
    public string? ExistingServer { get; init => field = _assigned.Add(value); }

    /// <summary>The password that clients need, which connection strings include. It cannot contain a comma. Default: none.</summary>
    public string? Password { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Directives of <c>redis.conf</c> with their values as written there, for example <c>maxmemory-policy</c> and <c>allkeys-lru</c>. They
    /// override those of this library. Default: none.
    /// </summary>
    public IReadOnlyDictionary<string, string> Settings { get; init => field = _assigned.Add(value); } = new Dictionary<string, string>();

    /// <summary>
    /// Additional arguments of the server, which override <see cref="Settings"/> and may contain placeholders. The two arguments
    /// <c>--requirepass secret</c> are equivalent to <see cref="Password"/>. Default: none.
    /// </summary>
    public IReadOnlyList<string> Arguments { get; init => field = _assigned.Add(value); } = [];

    /// <summary>
    /// The name of a server in the same <see cref="SystemSpec"/> that this one replicates. The replica receives the primary's password, and
    /// is ready when it has the primary's data. Default: none.
    /// </summary>
    public string? ReplicaOf { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Keys that the reset leaves alone, for example <c>hangfire:*</c>. An asterisk matches any text. Waits for an idle system ignore them
    /// too. Default: none.
    /// </summary>
    [ListSetting]
    public IReadOnlyList<string> ExcludeFromReset { get; init => field = _assigned.Add(value); } = [];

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
        var topology = new TopologySpec { Name = Name, Instances = [RedisInstanceBuilder.Build(this)] };
        return Adjust(topology.WithStartTimeout(StartTimeout)) with { Source = this };
    }

    /// <summary>Returns whether both specs describe the same server, so that fixtures can share it.</summary>
    public bool Equals(RedisSpec? other) => SpecEquality.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Image, Arguments.Count);

    static bool ITopologySpec.SharesEqualServers => true;

    IReadOnlyCollection<string> ITopologySpec.AssignedProperties => _assigned.Names;

    void ITopologySpec.AddServices(IServiceCollection services) => services
        .AddKit<RedisSpec, RedisServer>(static (provider, topology, spec) => new RedisServer(
            topology,
            topology[spec.Name],
            new ResetExclusions(spec.ExcludeFromReset),
            () => provider.GetRequiredService<KitServers<RedisServer>>().All))
        .WithTestResource(
            static (server, token) => server.TakeDatabaseAsync(token), static (server, database) => server.ReturnDatabaseAsync(database))
        .WithBaseline(static server =>
            server.Lease is { } lease ? new ClaimedDatabaseBaseline(server, lease.Database) : new RedisBaseline(server))
        .WithActivityProbe(static server => server.Instance, static server => new RedisProbe(server))
        .WithRecordReader(static server => server.Instance, static server => new Records.RedisRecords(server))
        .WithBundleSection("Redis keys", static server => server.Instance, static (server, token) => server.DescribeKeysAsync(token));

    static void ITopologySpec.AddConfigurationSections(IServiceCollection services) => services.AddArmadilloSection<RedisSpec>("Redis");

    /// <summary>Most other properties can contain a password.</summary>
    private bool PrintMembers(StringBuilder builder)
    {
        builder.Append("Name = ").Append(Name).Append(", Image = ").Append(Image).Append(", Executable = ").Append(Executable);
        return true;
    }
}
