using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Baselines;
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

    /// <summary>Runs the server from an image, for example <c>redis:7</c> or <c>valkey/valkey:8</c>. Default: none.</summary>
    public string? Image { get; init => field = Assign(value); }

    /// <summary>The executable: a path, or a name on PATH, for example <c>valkey-server</c>. Default: <c>redis-server</c>.</summary>
    public string? Executable { get; init => field = Assign(value); }

    /// <summary>
    /// More arguments of the server, for example <c>--requirepass secret</c> as two; connection strings then have the password.
    /// Default: none.
    /// </summary>
    public IReadOnlyList<string> Arguments { get; init => field = Assign(value); } = [];

    /// <summary>
    /// Makes it a replica of the server with this name in the same <see cref="SystemSpec"/>, whose password it gets. It is ready when it
    /// has the data of that server. Default: none.
    /// </summary>
    public string? ReplicaOf { get; init => field = Assign(value); }

    /// <inheritdoc/>
    public TopologySpec ToTopologySpec() => new() { Name = Name, Source = this, Instances = [RedisInstanceBuilder.Build(this)] };

    /// <summary>Whether both describe the same server, so that fixtures can share it.</summary>
    public bool Equals(RedisSpec? other) => SpecEquality.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Image, Arguments.Count);

    static bool ITopologySpec.SharesEqualServers => true;

    IReadOnlyCollection<string> ITopologySpec.AssignedProperties => _assignedProperties;

    void ITopologySpec.AddServices(IServiceCollection services) => services
        .AddKit<RedisSpec, RedisServer>(static (provider, topology, spec) =>
            new RedisServer(topology, topology[spec.Name], () => provider.GetRequiredService<KitServers<RedisServer>>().All))
        .WithTestResource(
            static (server, _) => Task.FromResult(server.TakeDatabase()), static (server, database) => server.ReturnDatabaseAsync(database))
        .WithBaseline(static server => new RedisBaseline(server))
        .WithBundleSection("Redis keys", static server => server.Instance, static (server, token) => server.DescribeKeysAsync(token));

    static void ITopologySpec.AddConfigurationSections(IServiceCollection services) => services.AddArmadilloSection<RedisSpec>("Redis");

    private T Assign<T>(T value, [CallerMemberName] string property = "")
    {
        _assignedProperties = _assignedProperties.Add(property);
        return value;
    }
}
