using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Hosts;

/// <summary>Follows the startup of applications in the test process. The startup waits for each call.</summary>
internal interface IStartupWatcher
{
    /// <summary>Whether it is interested in an application that the calling code starts.</summary>
    bool WatchesCaller { get; }

    /// <summary>Whether it takes the calling code for a <c>WebApplicationFactory</c> that is about to run its application.</summary>
    bool IsFactoryCalling => false;

    /// <summary>Called as early as a startup can be noticed, and possibly more than once.</summary>
    Task OnStartingAsync();

    /// <summary>Called at the end of <c>Build</c>. A deliberate refusal fails the startup.</summary>
    Task OnBuiltAsync(ApplicationHost host);

    /// <summary>Called when all hosted services have started.</summary>
    Task OnStartedAsync(ApplicationHost host);

    /// <summary>Called within <c>Build</c>, possibly more than once. It can add services.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="getHost">Returns the application once it has been built.</param>
    void OnConfiguring(IServiceCollection services, Func<ApplicationHost?> getHost)
    {
    }

    /// <summary>Called within <c>Build</c> when all services are registered, unless the application has another container.</summary>
    void OnConfigured(IServiceCollection services)
    {
    }

    /// <summary>Called before the first hosted service is stopped.</summary>
    Task OnStoppingAsync(ApplicationHost host) => Task.CompletedTask;
}
