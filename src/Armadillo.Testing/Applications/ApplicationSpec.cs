using Armadillo.Testing.Applications;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing;

/// <summary>
/// Your own .NET application as one server of a system. Program, port, settings and readiness come from the project reference.
/// </summary>
/// <typeparam name="TProgram">Any type of the application's project, usually <c>Program</c>.</typeparam>
/// <param name="Name">Name of the server, for example <c>web</c>.</param>
public sealed record ApplicationSpec<TProgram>(string Name) : ITopologySpec
{
    /// <summary>Arguments of the program, with the placeholders of <see cref="ServerSpec"/>. Default: none.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>More variables, for example <c>ConnectionStrings__Shop</c>, with the placeholders of <see cref="ServerSpec"/>. Default: none.</summary>
    public Dictionary<string, string> Environment { get; init; } = [];

    /// <summary>When it is ready. Default: a web application accepts connections; any other is launched.</summary>
    public Condition? Readiness { get; init; }

    /// <inheritdoc cref="InstanceSpec.RestartAfterEachTest"/>
    public bool RestartAfterEachTest { get; init; }

    /// <inheritdoc cref="DotnetApplicationSpec.ObserveActivities"/>
    public bool ObserveActivities { get; init; }

    /// <summary>Whether sweeps see all connections, as with <see cref="ObserveConnectionsAttribute"/>. Default: no.</summary>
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

    /// <summary>Whether both describe the same application.</summary>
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
