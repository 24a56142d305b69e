using System.ComponentModel;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Configuration;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Specs;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Fixtures;

/// <summary>
/// Runs the servers of an <see cref="IFixtureWrapper"/> as a system, with the name and the attributes of that wrapper. No equal fixture
/// shares them.
/// </summary>
/// <param name="wrapper">The object that tests and adapters know.</param>
/// <param name="servers">The servers, each with a unique name.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class WrappedFixture(IFixtureWrapper wrapper, IReadOnlyList<ITopologySpec> servers) : TopologyFixture<SystemSpec>(wrapper)
{
    private const string ConnectionString = "connectionString";

    /// <summary>The points of the last test that has used the application with exclusive access.</summary>
    private volatile LocalFailurePoints? _testPoints;

    /// <summary>Makes the wrapper known to the run. Call this as soon as <see cref="IFixtureWrapper.Wrapped"/> has its value.</summary>
    public void Register() => Access.Host.Register();

    /// <summary>Blocks until the fixture has started, and ties the servers and the application to the calling test or set-up.</summary>
    public void Use()
    {
        if (!Topology.Parts.Use.IsShared && LocalFailurePoints.Current is { RunningTest: not null } points)
        {
            _testPoints = points;
        }
    }

    /// <summary>Returns the connection strings by the names of the servers.</summary>
    public IReadOnlyDictionary<string, string> GetConnectionStrings() => ListServers()
        .Where(server => server.Access.ContainsKey(ConnectionString))
        .ToDictionary(server => server.Name, server => server.Access[ConnectionString]);

    /// <summary>Replaces placeholders such as <c>{db:connectionString}</c> with the values for a client in the test process.</summary>
    /// <exception cref="SpecException">A placeholder names an unknown server or value.</exception>
    public string FillPlaceholders(string text) => Placeholders.FillForClient(text, ListServers());

    /// <summary>
    /// Runs a request of the application, which lacks the execution context of its sender. The request sees the failure points of the test,
    /// and does not wait for the start that has sent it.
    /// </summary>
    public async Task RunRequestAsync(Func<Task> handleAsync)
    {
        ArgumentNullException.ThrowIfNull(handleAsync);
        Access.Host.JoinStart();
        if (LocalFailurePoints.Current is null && _testPoints is { RunningTest: not null } points)
        {
            points.Enter();
        }

        await handleAsync().ConfigureAwait(false);
    }

    /// <summary>Starts an application that keeps the addresses of the servers. Call this in <c>OnStartedAsync</c>.</summary>
    /// <param name="start">Blocks until the application has started.</param>
    /// <param name="cancellationToken">Cancels the wait, as the crash of a server does.</param>
    /// <exception cref="InvalidOperationException">The application failed. The message has the advice of the kits.</exception>
    protected async Task StartApplicationAsync(Action start, CancellationToken cancellationToken)
    {
        var testBed = Access.GetTestBed();
        var name = testBed.FixtureName;
        testBed.ForbidReplacement($"Fresh servers would have other addresses than those that the application of {name} was started with.");
        try
        {
            await Topology.CancelOnCrashAsync(token => Task.Run(start, token).WaitAsync(token), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not InstanceCrashedException && !cancellationToken.IsCancellationRequested)
        {
            string[] sentences = [$"{name} failed to start: {e.Message}", .. KitAdvice.Find(testBed.Services, e)];
            throw new InvalidOperationException(testBed.Topology.HideSecrets(string.Join('\n', sentences)), e);
        }
    }

    /// <inheritdoc/>
    protected sealed override SystemSpec CreateSpec(IServiceProvider services) =>
        (SystemSpec)((ITopologySpec)SystemSettings.Apply(services, new SystemSpec(servers))).WithResetByDefault();

    /// <inheritdoc/>
    protected sealed override void ConfigureKitServices(IServiceCollection services)
    {
        var system = new SystemSpec(servers);
        SystemSettings.AddSections(services, system);
        ((ITopologySpec)system).AddServices(services);
    }

    /// <summary>Returns the instances with the addresses for tests, which differ from those for other instances.</summary>
    private List<InstanceAllocation> ListServers() =>
    [
        .. Topology.Instances.Select(instance => instance.Plan)
            .Select(plan => plan.Allocation with { Access = plan.Access, PeerPorts = plan.Allocation.ClientPorts }),
    ];
}
