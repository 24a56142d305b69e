using System.Collections.Immutable;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Hosts;

/// <summary>The hosted services in the test process that are stopped while one topology is reset.</summary>
internal sealed class RestartableServices
{
    private ImmutableList<RestartableService> _services = [];

    public bool IsEmpty => _services.IsEmpty;

    public IDisposable Add(RestartableService service)
    {
        ImmutableInterlocked.Update(ref _services, all => all.Add(service));
        return new Disposal(() => ImmutableInterlocked.Update(ref _services, all => all.Remove(service)));
    }

    /// <summary>Stops them in the opposite order of their start, as the host does.</summary>
    public async Task PauseAsync(CancellationToken cancellationToken)
    {
        foreach (var service in _services.Reverse())
        {
            await service.PauseAsync(cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task ResumeAsync(CancellationToken cancellationToken)
    {
        foreach (var service in _services)
        {
            await service.ResumeAsync(cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
