using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.RabbitMq.Baselines;
using Armadillo.Testing.RabbitMq.Idle;
using Armadillo.Testing.RabbitMq.Specs;
using Armadillo.Testing.RabbitMq.Wire;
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
    /// <remarks>
    /// The kit starts the server directly, and <c>Settings</c> and <c>Plugins</c> replace the image's <c>rabbitmq.conf</c>, <c>conf.d</c>
    /// and enabled plugins. Definitions come from this machine, never from the image.
    /// </remarks>
    [ServerChoice(nameof(Executable), YieldsTo = [nameof(ExistingServer)])]
    public string? Image { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// The image to run unless a fitting server is installed. With <c>rabbitmq:4</c>, an installed version 4 fits; with a tag that names
    /// no version, any does. <see cref="Image"/> takes precedence. Default: <c>rabbitmq:4.3</c>, and any version fits.
    /// </summary>
    [ServerChoice(YieldsTo = [nameof(Image), nameof(ExistingServer)])]
    public string? FallbackImage { get; init => field = _assigned.Add(value); }

    /// <summary>The executable: a path, or a name on PATH. Default: the first <c>rabbitmq-server</c> on PATH, else Debian's.</summary>
    [ServerChoice(nameof(Image), YieldsTo = [nameof(FallbackImage)], NeedsLocalFile = true)]
    public string? Executable { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Uses an existing server: <c>amqp://user:password@host:port</c> of an administrator, with <c>?management=PORT_OR_URL</c> unless the
    /// management API is on port 15672. Tests get a new user and new virtual hosts there. This takes precedence over <see cref="Image"/>
    /// and <see cref="Executable"/>. Default: none.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The kit's mark is in the description of a virtual host and in a tag of the user. A run is dead if no connection holds the exclusive
    /// queue of its lock virtual host, and the durable queue there has a message.
    /// </para>
    /// <list type="bullet">
    /// <item><description>The kit's user has the tag <c>policymaker</c>, and access only to the kit's virtual hosts. The reset closes only
    /// that user's connections.</description></item>
    /// <item><description>The reset restores the fixture's virtual host, and the failure bundle shows only the kit's virtual hosts. Where
    /// the reset would restart the server, and after each test if the baseline has a stream, the next test gets a fresh topology. A quorum
    /// queue with consumers adds several seconds to each reset, because the server reports its unacknowledged messages only every 5
    /// s.</description></item>
    /// <item><description>The kit's virtual hosts and user carry a random mark that is valid only for their name. Copies therefore stay,
    /// and so does a virtual host that somebody deleted and created again.</description></item>
    /// <item><description>A killed run is recognized by a message in its virtual host <c>armadillo-…-lock</c>. Without that message, as
    /// after an import of the server's definitions, nothing is deleted and the output names the mark.</description></item>
    /// <item><description><c>Plugins</c> must be enabled on the server. Definitions must be those of one virtual host, without users,
    /// permissions or global parameters. The URIs of their shovels and federation upstreams must be <c>amqp:///VIRTUAL_HOST</c>, with the
    /// name of the fixture's virtual host.</description></item>
    /// <item><description>Other <c>Settings</c> and <c>amqps</c> are errors.</description></item>
    /// </list>
    /// </remarks>
    [ServerChoice]
    public string? ExistingServer { get; init => field = _assigned.Add(value); }

    /// <summary>The user of connection strings, without a colon. Default: <c>guest</c>; on an existing server a unique name.</summary>
    /// <remarks>
    /// <list type="bullet">
    /// <item><description>A user of the definitions has their tags and permissions. Any other is like the default user of a server: an
    /// administrator with all permissions, unless <c>default_user_tags</c> or <c>default_permissions</c> say
    /// otherwise.</description></item>
    /// <item><description>The settings <c>default_user</c>, <c>default_pass</c> and <c>default_vhost</c> do the same as the properties;
    /// different values are an error.</description></item>
    /// </list>
    /// </remarks>
    public string? User { get; init => field = _assigned.Add(value); }

    /// <summary>The password of <see cref="User"/>. Default: a random one.</summary>
    public string? Password { get; init => field = _assigned.Add(value); }

    /// <summary>The virtual host of the server's connection string. Default: <c>/</c>; on an existing server a unique name.</summary>
    public string? VirtualHost { get; init => field = _assigned.Add(value); }

    /// <summary>
    /// Plugins to enable besides <c>rabbitmq_management</c>, for example <c>rabbitmq_consistent_hash_exchange</c>. Those that listen get
    /// free ports. Default: none.
    /// </summary>
    /// <remarks>
    /// <c>Plugins</c> are enabled in addition to <c>rabbitmq_management</c>. One that the server does not have fails the start. The
    /// listeners of the bundled plugins get free ports of 127.0.0.1, named <c>mqtt</c>, <c>web-mqtt</c>, <c>stomp</c>, <c>web-stomp</c>,
    /// <c>stream</c> and <c>prometheus</c>. Other servers get them with a placeholder such as <c>{rabbitmq:address.mqtt}</c>, and tests
    /// with <c>server.Instance.Plan.Allocation.GetPort("mqtt")</c>.
    /// </remarks>
    [ListSetting]
    public IReadOnlyList<string> Plugins { get; init => field = _assigned.Add(value); } = [];

    /// <summary>
    /// A JSON file with exported definitions, or a directory of such files, which the kit imports at the start. An item that the
    /// server refuses fails the start. A relative path starts at the directory of the test assembly. Default: none.
    /// </summary>
    /// <remarks>
    /// <para>The settings <c>load_definitions</c> and <c>definitions.local.path</c> do the same.</para>
    /// <list type="bullet">
    /// <item><description>The file is UTF-8 unless it has a byte order mark. It may contain comments and trailing
    /// commas.</description></item>
    /// <item><description>The kit adds its user, as an administrator with access to every virtual host. If the definitions have a
    /// <c>guest</c> and the spec chooses neither <c>User</c> nor <c>Password</c>, that user is <c>armadillo</c>.</description></item>
    /// <item><description>To log in as a user of the definitions, set <c>User</c>, and also <c>Password</c> if the file has only its hash.
    /// That user keeps its tags and permissions.</description></item>
    /// <item><description>Without a <c>VirtualHost</c>, the fixture uses <c>/</c>, or the first virtual host of the definitions if they do
    /// not have <c>/</c>. If they have permissions of its user, only those virtual hosts count.</description></item>
    /// <item><description>A shovel or federation upstream whose URI has a host fails the start.</description></item>
    /// </list>
    /// </remarks>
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
        if (this is { Image: null, ExistingServer: null } && RabbitMqProduct.ChooseServer(this) is { } chosen)
        {
            return chosen;
        }

        return Adjust(RabbitMqInstanceBuilder.Build(this).WithStartTimeout(StartTimeout)) with { Source = this };
    }

    /// <summary>Returns whether both specs describe the same server, so that fixtures can share it.</summary>
    public bool Equals(RabbitMqSpec? other) => SpecEquality.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Image, Settings.Count);

    static bool ITopologySpec.SharesEqualServers => true;

    IReadOnlyCollection<string> ITopologySpec.AssignedProperties => _assigned.Names;

    string? ITopologySpec.FindProgram(string name) => RabbitMqProduct.FindProgram(this, name);

    IReadOnlyList<string> ITopologySpec.FindInputFiles() => DefinitionFiles.Find(new RabbitMqSettings(this).DefinitionsPath);

    IWireProtocol ITopologySpec.CreateProtocol() => new AmqpProtocol();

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
