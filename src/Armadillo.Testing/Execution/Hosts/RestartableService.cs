using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Hosts;

/// <summary>
/// Stands in for a hosted service, so that a reset can stop it and start a new instance. The host must not see the service itself: it
/// would stop the whole application when a <see cref="BackgroundService"/> is cancelled.
/// </summary>
/// <param name="descriptor">The original registration.</param>
/// <param name="services">The services of the application.</param>
/// <param name="register">Makes this known to the reset until the result is disposed.</param>
internal sealed partial class RestartableService(
    ServiceDescriptor descriptor, IServiceProvider services, Func<RestartableService, IDisposable> register) : IHostedService
{
    private IHostedService? _running;
    private IDisposable? _registration;

    /// <summary>The context in which the host has started the service. A restart must not inherit that of a test.</summary>
    private ExecutionContext? _hostContext;

    /// <summary>Gets the name and the exception of a service that has failed while it was running, in the context of its host.</summary>
    public required Action<string, Exception> OnFailed { get; init; }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _hostContext = ExecutionContext.Capture();
        await StartInstanceAsync(cancellationToken).ConfigureAwait(false);
        _registration = register(this);
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Interlocked.Exchange(ref _registration, null)?.Dispose();
        return PauseAsync(cancellationToken);
    }

    public async Task PauseAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _running, null) is not { } service)
        {
            return;
        }

        var lifecycle = service as IHostedLifecycleService;
        await (lifecycle?.StoppingAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        await service.StopAsync(cancellationToken).ConfigureAwait(false);
        await (lifecycle?.StoppedAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);

        // A factory may have returned a singleton, which belongs to the container.
        if (descriptor.ImplementationType is null)
        {
            return;
        }

        if (service is IAsyncDisposable asyncDisposable)
        {
            await asyncDisposable.DisposeAsync().ConfigureAwait(false);
        }
        else if (service is IDisposable disposable)
        {
            disposable.Dispose();
        }
    }

    public Task ResumeAsync(CancellationToken cancellationToken)
    {
        var start = Task.CompletedTask;
        if (_registration is not null && _running is null && _hostContext is not null)
        {
            ExecutionContext.Run(_hostContext, _ => start = StartInstanceAsync(cancellationToken), state: null);
        }

        return start;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The hosted service {Service} has failed.")]
    private static partial void LogFailure(ILogger logger, string service, Exception exception);

    private async Task StartInstanceAsync(CancellationToken cancellationToken)
    {
        var service = (IHostedService)(descriptor.ImplementationInstance
            ?? descriptor.ImplementationFactory?.Invoke(services)
            ?? ActivatorUtilities.CreateInstance(services, descriptor.ImplementationType!));
        var lifecycle = service as IHostedLifecycleService;
        await (lifecycle?.StartingAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        await service.StartAsync(cancellationToken).ConfigureAwait(false);
        _running = service;
        await (lifecycle?.StartedAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        if (service is BackgroundService { ExecuteTask: { } execution })
        {
            var logger = services.GetRequiredService<ILogger<RestartableService>>();
            _ = execution.ContinueWith(
                failed =>
                {
                    if (_running == service)
                    {
                        OnFailed(service.GetType().Name, failed.Exception!.InnerException!);
                    }

                    LogFailure(logger, service.GetType().Name, failed.Exception!);
                },
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnFaulted,
                TaskScheduler.Default);
        }
    }
}
