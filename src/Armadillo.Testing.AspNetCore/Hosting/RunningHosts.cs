using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.AspNetCore.Hosting;

/// <summary>
/// The applications of one fixture. <c>WebApplicationFactory</c> does not stop them all: it does not know the factory of a chained
/// <c>WithWebHostBuilder</c>, and gives up at the first exception.
/// </summary>
internal sealed class RunningHosts
{
    private readonly List<StoppableHost> _hosts = [];
    private bool _isStopped;

    /// <summary>Takes over a started host, and returns one that its factory may stop, too.</summary>
    /// <exception cref="ObjectDisposedException">The fixture has ended during the start. The host has been stopped.</exception>
    public IHost Add(IHost started, Action onStopped)
    {
        var host = new StoppableHost(started, onStopped);
        lock (_hosts)
        {
            if (!_isStopped)
            {
                _hosts.Add(host);
                return host;
            }
        }

        Task.Run(() => host.StopAsync()).GetAwaiter().GetResult();
        throw new ObjectDisposedException(null, "The fixture was disposed while its application was starting.");
    }

    public Task StopAsync()
    {
        lock (_hosts)
        {
            _isStopped = true;
        }

        return Task.WhenAll(_hosts.Select(host => host.StopAsync()));
    }

    /// <summary>Stops and disposes a host at the first request. Later requests wait for that.</summary>
    private sealed class StoppableHost(IHost host, Action onStopped) : IHost
    {
        private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _isStopping;

        public IServiceProvider Services => host.Services;

        public Task StartAsync(CancellationToken cancellationToken = default) => Task.CompletedTask;

        public async Task StopAsync(CancellationToken cancellationToken = default)
        {
            if (Interlocked.Exchange(ref _isStopping, 1) == 1)
            {
                await _stopped.Task.ConfigureAwait(false);
                return;
            }

            try
            {
                using (host)
                {
                    await host.StopAsync(cancellationToken).ConfigureAwait(false);
                }
            }
            finally
            {
                onStopped();
                _stopped.SetResult();
            }
        }

        public void Dispose()
        {
        }
    }
}
