using Armadillo.Testing.Applications;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing;

/// <summary>
/// Describes your .NET application as a server of a system. The executable, port, settings and readiness are derived from the project
/// reference.
/// </summary>
/// <typeparam name="TProgram">Any type of the application's project, usually <c>Program</c>.</typeparam>
/// <param name="Name">The name of the server, for example <c>web</c>.</param>
public sealed record ApplicationSpec<TProgram>(string Name) : ITopologySpec
{
    /// <summary>Arguments of the executable, with the placeholders of <see cref="ServerSpec"/>. Default: none.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>
    /// Additional environment variables, for example <c>ConnectionStrings__Shop</c>, with the placeholders of <see cref="ServerSpec"/>.
    /// Default: none.
    /// </summary>
    public Dictionary<string, string> Environment { get; init; } = [];

    /// <summary>
    /// The condition that completes the start. By default, a web application must accept connections, and any other application must be
    /// launched.
    /// </summary>
    public Condition? Readiness { get; init; }

    /// <inheritdoc cref="InstanceSpec.RestartAfterEachTest"/>
    public bool RestartAfterEachTest { get; init; }

    /// <inheritdoc cref="DotnetApplicationSpec.ObserveActivities"/>
    public bool ObserveActivities { get; init; }

    /// <summary>Whether sweeps see all connections, as with <see cref="ObserveConnectionsAttribute"/>. Default: false.</summary>
    public bool ObserveConnections { get; init; }

    /// <summary>Changes the resulting instance: limits, health, stop signal. Default: unchanged.</summary>
    public Func<InstanceSpec, InstanceSpec> Adjust { get; init; } = static instance => instance;

    /// <inheritdoc/>
    public TopologySpec ToTopologySpec() => new()
    {
        Name = Name,
        Source = this,
        Instances = [ToInstanceSpec()],
        AllowLinkFaults = ObserveConnections,
        ObservesConnections = ObserveConnections,
    };

    /// <summary>Returns whether both specs describe the same application.</summary>
    public bool Equals(ApplicationSpec<TProgram>? other) => Fingerprint.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Environment.Count);

    private InstanceSpec ToInstanceSpec()
    {
        IReadOnlyList<string> texts = [.. Arguments, .. Environment.Values];
        var ports = Placeholders.FindPorts($"Application '{Name}'", texts);
        var application = new DotnetApplicationSpec
        {
            Project = new ApplicationProject(typeof(TProgram).Assembly),
            Arguments = Arguments,
            Environment = Environment,
            Readiness = Readiness,
            RestartAfterEachTest = RestartAfterEachTest,
            ObserveActivities = ObserveActivities,
            Adjust = instance => Adjust(instance with
            {
                Name = Name,
                Ports = [.. instance.Ports.Union(ports)],
                References = Placeholders.FindReferences(texts),
            }),
        };
        return application.ToInstanceSpec(new Dictionary<string, string>(), Placeholders.Fill);
    }
}
