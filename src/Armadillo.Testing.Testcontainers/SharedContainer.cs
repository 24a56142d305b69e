using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using DotNet.Testcontainers.Containers;

namespace Armadillo.Testing.Testcontainers;

/// <summary>
/// The lifetime of one container object, which several fixtures may use at once or in turn. The object is never disposed, because it could
/// not be started again. Instead its container is deleted after the last user, and the next start creates a new one.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose wait handle is not used needs no disposal.")]
internal sealed class SharedContainer
{
    private static readonly ConditionalWeakTable<IContainer, SharedContainer> _all = [];

    private readonly IContainer _container;
    private readonly SemaphoreSlim _lock = new(1);

    /// <summary>One entry for each fixture that expects the container to be running.</summary>
    private readonly HashSet<ContainerUse> _uses = [];

    /// <summary>The <c>initialize</c> callbacks that have run on the present container.</summary>
    private readonly HashSet<object> _initializers = [];

    private volatile bool _isStopping;
    private int _foreignStopCount;

    private SharedContainer(IContainer container)
    {
        _container = container;
        Engine = new EngineRequests(container);
        container.Stopping += (_, _) =>
        {
            if (!_isStopping)
            {
                Interlocked.Increment(ref _foreignStopCount);
            }
        };
    }

    public EngineRequests Engine { get; }

    /// <summary>Whether a start here has created the container. Only then is it stopped and deleted.</summary>
    public bool IsOwn { get; private set; }

    /// <summary>How often other code has called the container's <c>StopAsync</c>.</summary>
    public int ForeignStopCount => Volatile.Read(ref _foreignStopCount);

    public static SharedContainer Of(IContainer container)
    {
        lock (_all)
        {
            return _all.GetValue(container, static created => new SharedContainer(created));
        }
    }

    /// <summary>Starts the container unless it is running.</summary>
    /// <param name="initializer">Identifies the initialization, which runs once for each new container.</param>
    /// <param name="initialize">The initialization.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    public async Task<ContainerUse> StartAsync(
        object initializer, Func<CancellationToken, Task> initialize, CancellationToken cancellationToken)
    {
        var use = new ContainerUse();
        await RunAloneAsync(
            async () =>
            {
                await ForgetEndedRunAsync(cancellationToken).ConfigureAwait(false);
                var isNew = !Engine.HasContainer;
                if (isNew)
                {
                    IsOwn = true;
                    _initializers.Clear();
                }

                try
                {
                    if (_container.State is not (TestcontainersStates.Running or TestcontainersStates.Paused))
                    {
                        await _container.StartAsync(cancellationToken).ConfigureAwait(false);
                    }

                    if (!_initializers.Contains(initializer))
                    {
                        await initialize(cancellationToken).ConfigureAwait(false);
                        _initializers.Add(initializer);
                    }
                }
                catch when (isNew)
                {
                    await DeleteAsync(CancellationToken.None).ConfigureAwait(false);
                    throw;
                }

                _uses.Add(use);
            },
            cancellationToken).ConfigureAwait(false);
        return use;
    }

    public Task StopAsync(ContainerUse use, CancellationToken cancellationToken) => EndAsync(use, StopCoreAsync, cancellationToken);

    public Task KillAsync(ContainerUse use, CancellationToken cancellationToken) => EndAsync(use, Engine.KillAsync, cancellationToken);

    /// <summary>Ends a use that other code has ended by stopping the container.</summary>
    public Task ForgetAsync(ContainerUse use, CancellationToken cancellationToken) =>
        RunAloneAsync(() => Task.FromResult(_uses.Remove(use)), cancellationToken);

    /// <summary>Deletes the container after its last use.</summary>
    public Task ReleaseAsync(ContainerUse use, CancellationToken cancellationToken) => RunAloneAsync(
        async () =>
        {
            _uses.Remove(use);
            if (_uses.Count == 0 && IsOwn)
            {
                await DeleteAsync(cancellationToken).ConfigureAwait(false);
            }
        },
        cancellationToken);

    private Task EndAsync(ContainerUse use, Func<CancellationToken, Task> endAsync, CancellationToken cancellationToken) => RunAloneAsync(
        async () =>
        {
            _uses.Remove(use);
            if (_uses.Count > 0)
            {
                throw new InvalidOperationException(
                    "another fixture is using the same container. Give this one its own, or do not run their tests in parallel.");
            }

            await endAsync(cancellationToken).ConfigureAwait(false);
        },
        cancellationToken);

    /// <summary>After a kill, a crash or a removal, Testcontainers believes that the container runs, until it is told to stop it.</summary>
    private async Task ForgetEndedRunAsync(CancellationToken cancellationToken)
    {
        if (await Engine.WaitForRemovalOrInspectAsync(cancellationToken).ConfigureAwait(false) is not { State.Running: true })
        {
            _uses.Clear();
            await StopCoreAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task DeleteAsync(CancellationToken cancellationToken)
    {
        if (await Engine.InspectAsync(cancellationToken).ConfigureAwait(false) is { } description && !EngineRequests.IsKept(description))
        {
            await Engine.RemoveAsync(cancellationToken).ConfigureAwait(false);
        }

        await StopCoreAsync(cancellationToken).ConfigureAwait(false);

        // Other code may create the next one.
        IsOwn = Engine.HasContainer;
    }

    private async Task StopCoreAsync(CancellationToken cancellationToken)
    {
        // Other code may have disposed it.
        if (!Engine.HasContainer)
        {
            return;
        }

        _isStopping = true;
        try
        {
            await _container.StopAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _isStopping = false;
        }
    }

    private async Task RunAloneAsync(Func<Task> action, CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await action().ConfigureAwait(false);
        }
        finally
        {
            _lock.Release();
        }
    }
}

/// <summary>Stands for one start by one fixture.</summary>
internal sealed class ContainerUse;
