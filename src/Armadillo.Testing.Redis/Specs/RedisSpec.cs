using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Baselines;
using Armadillo.Testing.Redis.Idle;
using Armadillo.Testing.Redis.Specs;
using Microsoft.Extensions.DependencyInjection;

[assembly: UpCommand<Armadillo.Testing.Redis.RedisSpec>("redis")]

namespace Armadillo.Testing.Redis;

/// <summary>A Redis server for tests. Immutable; change it with <c>with</c>.</summary>
public sealed record RedisSpec : ITopologySpec
{
    [FingerprintIgnore]
    private ImmutableHashSet<string> _assignedProperties = [];

    /// <summary>Name of the server, also for the other servers of a <see cref="SystemSpec"/>. Default: <c>redis</c>.</summary>
    public string Name { get; init; } = "redis";

    /// <summary>
    /// Runs the server from an image, for example <c>redis:8</c> or <c>valkey/valkey:8</c>, with the modules that the official images load.
    /// Default: none.
    /// </summary>
    public string? Image { get; init => field = Assign(value); }

    /// <summary>The executable: a path, or a name on PATH, for example <c>valkey-server</c>. Default: <c>redis-server</c>.</summary>
    public string? Executable { get; init => field = Assign(value); }

    /// <summary>
    /// Uses a server that others run: <c>redis://[user:password@]host:port</c>, or a connection string of StackExchange.Redis. Only empty
    /// databases are used there. It wins over <see cref="Image"/> and <see cref="Executable"/>. Default: none.
    /// </summary>
    public string? ExistingServer { get; init => field = Assign(value); }

    /// <summary>The password that clients need; connection strings have it. It cannot contain a comma. Default: none.</summary>
    public string? Password { get; init => field = Assign(value); }

    /// <summary>
    /// Directives of <c>redis.conf</c> with their values as written there, for example <c>maxmemory-policy</c> and <c>allkeys-lru</c>. They
    /// override those of this library. Default: none.
    /// </summary>
    public IReadOnlyDictionary<string, string> Settings { get; init => field = Assign(value); } = new Dictionary<string, string>();

    /// <summary>
    /// More arguments of the server, which override <see cref="Settings"/> and may contain placeholders. <c>--requirepass secret</c> as two
    /// is the same as <see cref="Password"/>. Default: none.
    /// </summary>
    public IReadOnlyList<string> Arguments { get; init => field = Assign(value); } = [];

    /// <summary>
    /// Makes it a replica of the server with this name in the same <see cref="SystemSpec"/>, whose password it gets. It is ready when it
    /// has the data of that server. Default: none.
    /// </summary>
    public string? ReplicaOf { get; init => field = Assign(value); }

    /// <summary>
    /// Keys that the reset leaves alone, for example <c>hangfire:*</c>.
    /// An asterisk stands for any text. Waits for an idle system ignore them too. Default: none.
    /// </summary>
    [ListSetting]
    public IReadOnlyList<string> ExcludeFromReset { get; init => field = Assign(value); } = [];

    /// <summary>The limit for the whole start. Default: 60 s; multiplied by the option TimeoutMultiplier.</summary>
    public TimeSpan StartTimeout { get; init => field = Assign(value); } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Changes the resulting topology, for everything that this spec has no property for: health checks, limits, restart policies,
    /// dependencies, forbidden log texts. Use <see cref="TopologySpec.ReplaceInstances"/> in it. Default: unchanged.
    /// </summary>
    public Func<TopologySpec, TopologySpec> Adjust { get; init; } = static topology => topology;

    /// <inheritdoc/>
    public TopologySpec ToTopologySpec()
    {
        var topology = new TopologySpec { Name = Name, Instances = [RedisInstanceBuilder.Build(this)] };
        return Adjust(topology.WithStartTimeout(StartTimeout)) with { Source = this };
    }

    /// <summary>Whether both describe the same server, so that fixtures can share it.</summary>
    public bool Equals(RedisSpec? other) => SpecEquality.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Image, Arguments.Count);

    static bool ITopologySpec.SharesEqualServers => true;

    IReadOnlyCollection<string> ITopologySpec.AssignedProperties => _assignedProperties;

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
        .WithBundleSection("Redis keys", static server => server.Instance, static (server, token) => server.DescribeKeysAsync(token));

    static void ITopologySpec.AddConfigurationSections(IServiceCollection services) => services.AddArmadilloSection<RedisSpec>("Redis");

    /// <summary>Most other properties can contain a password.</summary>
    private bool PrintMembers(StringBuilder builder)
    {
        builder.Append("Name = ").Append(Name).Append(", Image = ").Append(Image).Append(", Executable = ").Append(Executable);
        return true;
    }

    private T Assign<T>(T value, [CallerMemberName] string property = "")
    {
        _assignedProperties = _assignedProperties.Add(property);
        return value;
    }
}
