using Armadillo.Testing.Applications;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing;

/// <summary>
/// Describes your .NET application as a server of a system. The executable, port, settings and readiness are derived from the project
/// reference.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item><description>Environment: <c>DOTNET_ENVIRONMENT</c> or <c>ASPNETCORE_ENVIRONMENT</c> is taken from the spec, then from the test
/// process. The default is <c>Development</c>. Either variable works for both web applications and workers.</description></item>
/// <item><description>Settings: The application uses the <c>appsettings</c> files of its project. <c>launchSettings.json</c> is ignored, so
/// put its environment variables in the spec's <c>Environment</c>.</description></item>
/// <item><description>Addresses: The <c>Urls</c> setting and the <c>Kestrel</c> endpoints are moved to free ports on 127.0.0.1.
/// <c>HttpClient</c> uses the first endpoint that supports HTTP/1.1. The others become named ports, in lowercase, as in
/// <c>{web:url.grpc}</c>. An HTTPS endpoint without its own certificate uses plain HTTP. An address that is set in code cannot be
/// moved, and fails the start if it is beyond loopback.</description></item>
/// <item><description>Dependencies: Each application runs from its own build output. If a code coverage tool has instrumented the copy next
/// to the tests, that copy runs instead.</description></item>
/// <item><description>An application that cannot start twice with the same result, for example because it recreates its database, gets a
/// fresh topology instead of a restart.</description></item>
/// </list>
/// </remarks>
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
        return application.ToInstanceSpec();
    }
}
