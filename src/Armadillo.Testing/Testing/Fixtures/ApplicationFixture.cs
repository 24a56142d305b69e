using System.ComponentModel;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Applications;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing;

/// <summary>
/// A fixture that runs your own .NET application as a process, with the servers that it uses. The executable, port, settings and readiness
/// come from the project reference. The application keeps running between tests, and its data is restored after each of them.
/// </summary>
/// <typeparam name="TProgram">Any type of the application's project, usually <c>Program</c>.</typeparam>
[ExclusiveAccess]
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ApplicationFixture<TProgram> : TopologyFixture<DotnetApplicationSpec>
{
    private readonly IApplicationBackend? _backend;

    /// <summary>Creates the fixture; the test framework does that.</summary>
    /// <param name="dependencies">The application's dependencies, for example the migrations of its database. Default: none.</param>
    protected ApplicationFixture(params IReadOnlyList<IApplicationDependency> dependencies)
    {
        ArgumentNullException.ThrowIfNull(dependencies);
        _backend = dependencies.Count == 0 ? null : dependencies[0].CreateBackend(dependencies);
    }

    /// <summary>The running application: its log, exit and process.</summary>
    public Instance Application => Topology.Instances.Last(instance => instance.Role == "application");

    /// <summary>The address at which tests reach the application, for example <c>http://127.0.0.1:24017/</c>.</summary>
    /// <exception cref="InvalidOperationException">The application is not a web application.</exception>
    public Uri Address => WebApplication.ClientEndpoint!;

    /// <summary>A client for requests to the server, which accepts relative addresses such as <c>/orders</c>.</summary>
    public HttpClient HttpClient => WebApplication.HttpClient;

    private Instance WebApplication => Application is { Endpoint: not null } application
        ? application
        : throw new InvalidOperationException($"{Application.Name} is not a web application.");

    /// <inheritdoc/>
    protected sealed override DotnetApplicationSpec CreateSpec(IServiceProvider services) =>
        new() { Project = new ApplicationProject(typeof(TProgram).Assembly), Servers = _backend?.CreateSpec(services) };

    /// <inheritdoc/>
    protected sealed override void ConfigureKitServices(IServiceCollection services) => _backend?.AddServices(services);

    /// <summary>Starts the application. Override to create more that all tests of the fixture use; call this method first.</summary>
    protected override async Task OnStartedAsync(CancellationToken cancellationToken)
    {
        if (_backend is null)
        {
            return;
        }

        var spec = (DotnetApplicationSpec)((ITopologyFixture)this).TestBed!.Spec;
        var variables = await _backend
            .PrepareAsync(Services, spec.ToApplicationInfo(), token => Application.RestartAsync(token), cancellationToken)
            .ConfigureAwait(false);
        var application = await Topology.AddInstanceAsync(spec.ToInstanceSpec(variables), cancellationToken).ConfigureAwait(false);
        await Topology.Parts.Waits.WaitForDebuggerAsync([application], cancellationToken).ConfigureAwait(false);
    }
}
