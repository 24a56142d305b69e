using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Baselines;
using Armadillo.Testing.RabbitMq.Specs;
using Microsoft.Extensions.DependencyInjection;

[assembly: UpCommand<Armadillo.Testing.RabbitMq.RabbitMqSpec>("rabbitmq")]

namespace Armadillo.Testing.RabbitMq;

/// <summary>A RabbitMQ server for tests, with its management interface. Immutable; change it with <c>with</c>.</summary>
public sealed record RabbitMqSpec : ITopologySpec
{
    [FingerprintIgnore]
    private ImmutableHashSet<string> _assignedProperties = [];

    /// <summary>Name of the server, also for the other servers of a <see cref="SystemSpec"/>. Default: <c>rabbitmq</c>.</summary>
    public string Name { get; init; } = "rabbitmq";

    /// <summary>Runs the server from an image, for example <c>rabbitmq:4-management</c>. Default: none.</summary>
    public string? Image { get; init => field = Assign(value); }

    /// <summary>The executable: a path, or a name on PATH. Default: the first <c>rabbitmq-server</c> on PATH, else Debian's.</summary>
    public string? Executable { get; init => field = Assign(value); }

    /// <summary>
    /// Lines of <c>rabbitmq.conf</c>, for example <c>default_user = shop</c>. They override those of this library. Default: none.
    /// </summary>
    public IReadOnlyList<string> Settings { get; init => field = Assign(value); } = [];

    /// <inheritdoc/>
    public TopologySpec ToTopologySpec() => new() { Name = Name, Source = this, Instances = [new RabbitMqInstanceBuilder(this).Build()] };

    /// <summary>Whether both describe the same server, so that fixtures can share it.</summary>
    public bool Equals(RabbitMqSpec? other) => SpecEquality.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Image, Settings.Count);

    static bool ITopologySpec.SharesEqualServers => true;

    IReadOnlyCollection<string> ITopologySpec.AssignedProperties => _assignedProperties;

    void ITopologySpec.AddServices(IServiceCollection services) => services
        .AddKit<RabbitMqSpec, RabbitMqServer>(static (topology, spec) => new RabbitMqServer(topology, topology[spec.Name]))
        .WithTestResource(
            static (server, token) => server.CreateVirtualHostAsync(token),
            static (server, virtualHost) => server.DeleteVirtualHostAsync(virtualHost.Name))
        .WithBaseline(static server => new RabbitMqBaseline(server.Topology, server.Instance, server.Api))
        .WithBundleSection(
            "RabbitMQ queues", static server => server.Instance, static (server, token) => server.DescribeQueuesAsync(token));

    static void ITopologySpec.AddConfigurationSections(IServiceCollection services) =>
        services.AddArmadilloSection<RabbitMqSpec>("RabbitMq");

    private T Assign<T>(T value, [CallerMemberName] string property = "")
    {
        _assignedProperties = _assignedProperties.Add(property);
        return value;
    }
}
