using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Baselines;
using Armadillo.Testing.RabbitMq.Idle;
using Armadillo.Testing.RabbitMq.Specs;
using Microsoft.Extensions.DependencyInjection;

[assembly: UpCommand<Armadillo.Testing.RabbitMq.RabbitMqSpec>("rabbitmq")]

namespace Armadillo.Testing.RabbitMq;

/// <summary>A RabbitMQ server for tests, with its management interface. The spec is immutable; change it with <c>with</c>.</summary>
public sealed record RabbitMqSpec : ITopologySpec
{
    [FingerprintIgnore]
    private PropertyAssignments _assigned;

    /// <summary>The name of the server, also for the other servers of a <see cref="SystemSpec"/>. Default: <c>rabbitmq</c>.</summary>
    public string Name { get; init; } = "rabbitmq";

    /// <summary>Runs the server from an image, for example <c>rabbitmq:4-management</c>. Default: none.</summary>
    public string? Image { get; init => field = _assigned.Add(value); }

    /// <summary>The executable: a path, or a name on PATH. Default: the first <c>rabbitmq-server</c> on PATH, else Debian's.</summary>
    public string? Executable { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Uses an existing server: <c>amqp://user:password@host:port</c> of an administrator, with <c>?management=PORT_OR_URL</c> unless the
    /// management API is on port 15672. Tests get a new user and new virtual hosts there. This takes precedence over <see cref="Image"/>
    /// and <see cref="Executable"/>. Default: none.
    /// </summary>
    public string? ExistingServer { get; init => field = _assigned.Add(value); }

    /// <summary>The user of connection strings, without a colon. Default: <c>guest</c>; on an existing server a unique name.</summary>
    public string? User { get; init => field = _assigned.Add(value); }

    /// <summary>The password of <see cref="User"/>. Default: a random one.</summary>
    public string? Password { get; init => field = _assigned.Add(value); }

    /// <summary>The virtual host of the server's connection string. Default: <c>/</c>; on an existing server a unique name.</summary>
    public string? VirtualHost { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Plugins to enable besides <c>rabbitmq_management</c>, for example <c>rabbitmq_consistent_hash_exchange</c>. Those that listen get
    /// free ports. Default: none.
    /// </summary>
    [ListSetting]
    public IReadOnlyList<string> Plugins { get; init => field = _assigned.Add(value); } = [];

    /// <summary>
    /// A JSON file with exported definitions, or a directory of such files, which the server imports at its start. A relative path starts
    /// at the directory of the test assembly. Default: none.
    /// </summary>
    public string? DefinitionsFile { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Lines of <c>rabbitmq.conf</c>, for example <c>consumer_timeout = 60000</c>. They override those of this library. Default: none.
    /// </summary>
    [ListSetting]
    public IReadOnlyList<string> Settings { get; init => field = _assigned.Add(value); } = [];

    /// <summary>
    /// Queues and exchanges that the reset leaves alone, for example <c>scheduler*</c>. An asterisk matches any text. Waits for an idle
    /// system ignore them too. Default: none.
    /// </summary>
    [ListSetting]
    public IReadOnlyList<string> ExcludeFromReset { get; init => field = _assigned.Add(value); } = [];

    /// <summary>The time limit for the whole start. Default: 3 minutes; multiplied by the option TimeoutMultiplier.</summary>
    /// <remarks>RabbitMQ needs about 10 s of CPU time to start, which takes over a minute on a small, busy machine.</remarks>
    public TimeSpan StartTimeout { get; init => field = _assigned.Add(value); } = TimeSpan.FromMinutes(3);

    /// <summary>
    /// Changes the resulting topology, for example with <see cref="TopologySpec.ReplaceInstances"/>. Use this for health checks, limits,
    /// restart policies, dependencies and forbidden log texts. Default: unchanged.
    /// </summary>
    public Func<TopologySpec, TopologySpec> Adjust { get; init; } = static topology => topology;

    /// <inheritdoc/>
    public TopologySpec ToTopologySpec()
    {
        var topology = new TopologySpec { Name = Name, Instances = [RabbitMqInstanceBuilder.Build(this)] };
        return Adjust(topology.WithStartTimeout(StartTimeout)) with { Source = this };
    }

    /// <summary>Returns whether both specs describe the same server, so that fixtures can share it.</summary>
    public bool Equals(RabbitMqSpec? other) => SpecEquality.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Image, Settings.Count);

    static bool ITopologySpec.SharesEqualServers => true;

    IReadOnlyCollection<string> ITopologySpec.AssignedProperties => _assigned.Names;

    IReadOnlyList<string> ITopologySpec.FindInputFiles() => DefinitionFiles.Find(new RabbitMqSettings(this).DefinitionsPath);

    void ITopologySpec.AddServices(IServiceCollection services) => services
        .AddKit<RabbitMqSpec, RabbitMqServer>(static (topology, spec) =>
            new RabbitMqServer(topology, topology[spec.Name], new ResetExclusions(spec.ExcludeFromReset)))
        .WithTestResource(
            static (server, token) => server.CreateVirtualHostAsync(token),
            static (server, virtualHost) => server.DeleteVirtualHostAsync(virtualHost.Name))
        .WithBaseline(static server => new RabbitMqBaseline(server.Topology, server.Instance, server.Api, server.Exclusions))
        .WithActivityProbe(static server => server.Instance, static server => new RabbitMqProbe(server))
        .WithBundleSection(
            "RabbitMQ queues", static server => server.Instance, static (server, token) => server.DescribeQueuesAsync(token));

    static void ITopologySpec.AddConfigurationSections(IServiceCollection services) =>
        services.AddArmadilloSection<RabbitMqSpec>("RabbitMq");

    /// <summary>Most other properties can contain a password.</summary>
    private bool PrintMembers(StringBuilder builder)
    {
        builder.Append("Name = ").Append(Name).Append(", Image = ").Append(Image).Append(", Executable = ").Append(Executable);
        return true;
    }
}
