using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Redis.Baselines;
using Armadillo.Testing.Redis.Idle;
using Armadillo.Testing.Redis.Specs;
using Armadillo.Testing.Redis.Wire;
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
    /// <remarks>
    /// <para>The kit starts the server directly, and loads the modules that the entry points of the official images load:</para>
    /// <list type="table">
    /// <listheader><term>Image</term> <description>Modules</description></listheader>
    /// <item><term><c>redis</c> 8 and later</term> <description>those in <c>/usr/local/lib/redis/modules</c></description></item>
    /// <item><term><c>valkey/valkey-bundle</c></term> <description>those in <c>/usr/lib/valkey</c></description></item>
    /// <item>
    /// <term><c>redis/redis-stack-server</c>, <c>redis/redis-stack</c></term> <description>those of Redis Stack, with their default
    /// arguments</description>
    /// </item>
    /// </list>
    /// <para>
    /// Load others with the setting <c>loadmodule</c>. A module that the spec names is not loaded twice, so that is also the way to change
    /// its arguments. The image's <c>redis-stack.conf</c>, <c>REDIS_ARGS</c> and <c>VALKEY_EXTRA_FLAGS</c> are not read; use
    /// <c>Settings</c>.
    /// </para>
    /// </remarks>
    [ServerChoice(nameof(Executable), YieldsTo = [nameof(ExistingServer)])]
    public string? Image { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// The image to run unless a fitting server is installed. With <c>redis:7</c>, an installed version 7 fits; with a tag that names
    /// no version, any does. <see cref="Image"/> takes precedence. Default: <c>redis:7.4</c>, and any version fits.
    /// </summary>
    [ServerChoice(YieldsTo = [nameof(Image), nameof(ExistingServer)])]
    public string? FallbackImage { get; init => field = _assigned.Add(value); }

    /// <summary>The executable: a path, or a name on PATH, for example <c>valkey-server</c>. Default: <c>redis-server</c>.</summary>
    [ServerChoice(nameof(Image), YieldsTo = [nameof(FallbackImage)], NeedsLocalFile = true)]
    public string? Executable { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Uses an existing server: <c>redis://[user:password@]host:port</c>, or a connection string of StackExchange.Redis. Only empty
    /// databases are used there. This takes precedence over <see cref="Image"/> and <see cref="Executable"/>. Default: none.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Tests and applications connect through a proxy on loopback. It refuses commands in unclaimed databases and those that affect the
    /// whole server, and notes which keys the tests write. The tests' user has a random name that ends with its checksum.
    /// </para>
    /// <list type="bullet">
    /// <item><description>The fixture claims a database that is empty and that no other client has selected, from
    /// the highest number down, and empties it afterwards. Database 0 is never used. A claim is a subscription to the channel
    /// <c>armadillo-testing:database:NUMBER</c>, so it ends with its process.</description></item>
    /// <item><description>When all databases are claimed, a fixture waits up to 30 s for one. Redis has 16 by
    /// default; <c>--databases 64</c> allows more parallel runs.</description></item>
    /// <item><description>The reset restores the keys of the fixture's database, and the failure bundle lists only claimed databases.
    /// Tests cannot change other databases, settings, users, functions or search indexes.</description></item>
    /// <item><description>The keys of a killed test process stay, because nothing proves that nobody else has written to that database.
    /// Later runs skip it, and name it when no database is left.</description></item>
    /// </list>
    /// <para>Percent-encode special characters in the URL. Without a password in it, <c>Password</c> is used to log in.</para>
    /// <para>
    /// Each fixture creates an ACL user with the rights and password of the one in the address, and removes it at the end. Before the kit
    /// deletes keys, it looks for clients of any other user in that database. If there is one, the keys stay, the output names the client,
    /// and the next test gets another database.
    /// </para>
    /// <para>
    /// Only keys that were written through the proxy are deleted. A script can make up the names of its keys, so once the tests have run
    /// one in a database, all keys of that database count as theirs, unless another client is there.
    /// </para>
    /// <para>
    /// If the user in the address may not run <c>CLIENT LIST</c>, the start fails unless <c>INFO</c> shows that the server has no other
    /// client, or other tests are running. The rule <c>-@dangerous</c> removes that command, so allow <c>+client|list</c>.
    /// </para>
    /// <para>
    /// The proxy refuses <c>FLUSHALL</c>, <c>SWAPDB</c>, <c>MOVE</c>, <c>CONFIG SET</c>, <c>FUNCTION LOAD</c>, the commands of search
    /// indexes, and scripts that call <c>SELECT</c>, <c>FLUSHALL</c>, <c>SWAPDB</c>, <c>MOVE</c> or <c>MIGRATE</c> by name.
    /// <c>Settings</c>, <c>Arguments</c>, <c>ReplicaOf</c>, TLS, Sentinel and cluster mode are errors.
    /// </para>
    /// </remarks>
    [ServerChoice]
    public string? ExistingServer { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// The password that clients need, which connection strings include. It cannot contain a comma. Default: a random one, which the
    /// Redis servers of a topology share.
    /// </summary>
    /// <remarks>The kit makes none if the spec has an <c>aclfile</c> or rules for the user <c>default</c>.</remarks>
    public string? Password { get; init => field = _assigned.Add(value); }

    /// <summary>Whether clients of a server that the kit starts need a password. Default: yes.</summary>
    public bool Authentication { get; init => field = _assigned.Add(value); } = true;

    /// <summary>
    /// Directives of <c>redis.conf</c> with their values as written there, for example <c>maxmemory-policy</c> and <c>allkeys-lru</c>. They
    /// override those of this library. Default: none.
    /// </summary>
    /// <remarks>
    /// <list type="bullet">
    /// <item><description>The setting <c>requirepass</c> and the argument <c>--requirepass</c> do the same as <c>Password</c>; different
    /// values are an error.</description></item>
    /// <item><description>The kit reserves the settings <c>port</c>, <c>bind</c>, <c>dir</c> and <c>daemonize</c>.</description></item>
    /// <item><description><c>Arguments</c> override <c>Settings</c>, can repeat a directive, and can contain
    /// placeholders.</description></item>
    /// <item><description>Passwords and <c>user</c> directives go into a private file, which is deleted even when the logs are
    /// kept.</description></item>
    /// <item><description>A <c>Password</c> cannot contain a comma, or begin or end with white space, because StackExchange.Redis cannot
    /// represent such a value.</description></item>
    /// </list>
    /// </remarks>
    public IReadOnlyDictionary<string, string> Settings { get; init => field = _assigned.Add(value); } = new Dictionary<string, string>();

    /// <summary>
    /// Additional arguments of the server, which override <see cref="Settings"/> and may contain placeholders. The two arguments
    /// <c>--requirepass secret</c> are equivalent to <see cref="Password"/>. Default: none.
    /// </summary>
    /// <remarks>
    /// A file after <c>--include</c> reaches the server without the directives for a particular deployment: its ports, addresses, socket,
    /// directory, process file, log, <c>requirepass</c> and primary.
    /// </remarks>
    public IReadOnlyList<string> Arguments { get; init => field = _assigned.Add(value); } = [];

    /// <summary>
    /// The name of a server in the same <see cref="SystemSpec"/> that this one replicates. The replica receives the primary's password, and
    /// is ready when it has the primary's data. Default: none.
    /// </summary>
    /// <remarks>
    /// <list type="bullet">
    /// <item><description>The arguments <c>--replicaof</c>, <c>{primary:host}</c>, <c>{primary:port}</c> do the same. A replica can follow
    /// another replica.</description></item>
    /// <item><description>If you set a <c>Password</c>, give all servers the same one if they are to swap
    /// roles.</description></item>
    /// <item><description>With <c>[AllowLinkFaults]</c>, replication goes through links, and each server announces the port of its link, so
    /// that connections that Sentinel arranges go through links too. <c>ExecuteAsync</c> and <c>WaitForCatchUpAsync</c> connect
    /// directly.</description></item>
    /// </list>
    /// </remarks>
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
        if (this is { Image: null, ExistingServer: null } && RedisProduct.ChooseServer(this) is { } chosen)
        {
            return chosen;
        }

        var topology = new TopologySpec { Name = Name, Instances = [RedisInstanceBuilder.Build(this)] };
        return Adjust(topology.WithStartTimeout(StartTimeout)) with { Source = this };
    }

    /// <summary>Returns whether both specs describe the same server, so that fixtures can share it.</summary>
    public bool Equals(RedisSpec? other) => SpecEquality.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Image, Arguments.Count);

    static bool ITopologySpec.SharesEqualServers => true;

    IReadOnlyCollection<string> ITopologySpec.AssignedProperties => _assigned.Names;

    string? ITopologySpec.FindProgram(string name) => InstalledProgram.TryFindBeside(Executable, name);

    IWireProtocol ITopologySpec.CreateProtocol() => new RedisProtocol();

    void ITopologySpec.AddServices(IServiceCollection services) => services
        .AddKit<RedisSpec, RedisServer>(
            static (provider, topology, spec) => new RedisServer(
                topology,
                topology[spec.Name],
                new ResetExclusions(spec.ExcludeFromReset),
                () => provider.GetRequiredService<KitServers<RedisServer>>().All),
            static server =>
            {
                server.Writes.Dispose();
                return ValueTask.CompletedTask;
            })
        .WithMainResource(static server => new TestRedis(server))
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
