using Armadillo.Testing.TestBeds;
using Armadillo.Testing.TestLifetime;

namespace Armadillo.Testing.Fixtures;

/// <summary>Starts, captures and resets a fixture when the code that holds it asks for that, with or without an adapter.</summary>
/// <param name="access">The fixture.</param>
/// <param name="name">Its name, for messages.</param>
internal sealed class FixtureResets(FixtureAccess access, string name)
{
    private RequestedResets? _resets;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var isFirstUse = access.Host.State == FixtureState.Created;
        var (testBed, resets) = await StartOwnServersAsync(cancellationToken).ConfigureAwait(false);
        if (FindLease(testBed) is null)
        {
            await resets.CaptureProvisionallyAsync(isFirstUse, cancellationToken).ConfigureAwait(false);
            if (access.Host.AssemblyRun is not null)
            {
                await resets.BeginSetUpAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Starts a fixture that serves the whole assembly.</summary>
    public async Task StartForAssemblyAsync()
    {
        await access.Host.StartAsync(needsOwnServers: false).ConfigureAwait(false);
        if (access.AreServersUsed && _resets is null)
        {
            // OnStartedAsync may have published an address, for tests that call ResetAsync.
            await StartAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    public async Task CaptureBaselineAsync(CancellationToken cancellationToken)
    {
        var (testBed, resets) = await StartOwnServersAsync(cancellationToken).ConfigureAwait(false);
        access.NoteServersUsed();
        if (FindLease(testBed) is { } lease)
        {
            await resets.CaptureAsync(lease, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            await resets.CaptureAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task ResetAsync(CancellationToken cancellationToken)
    {
        var (testBed, resets) = await StartOwnServersAsync(cancellationToken).ConfigureAwait(false);
        if (FindLease(testBed) is null && !resets.HasBaseline)
        {
            throw new InvalidOperationException($"{name} has no baseline, because it was started by its first use. "
                + "Call StartAsync or CaptureBaselineAsync before the first test.");
        }

        resets.KeepBaseline();
        access.NoteServersUsed();
        access.NoteRequestedReset();
        if (access.AcquireLease(testBed) is not { } lease)
        {
            await resets.ResetAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        await lease.ResetAsync().ConfigureAwait(false);
        if (testBed.NeedsReplacement)
        {
            throw testBed.CreateReplacementException("Fresh servers cannot be started during a test.");
        }
    }

    private TopologyLease? FindLease(TestBed testBed) => access.CurrentTest?.Leases.Find(testBed);

    private async Task<(TestBed TestBed, RequestedResets Resets)> StartOwnServersAsync(CancellationToken cancellationToken)
    {
        if (access.Host is { IsCallerStarting: true, State: FixtureState.Starting })
        {
            throw new InvalidOperationException(
                $"{name} is starting. What OnStartedAsync creates is part of the baseline without a further call.");
        }

        await access.Host.StartAsync(needsOwnServers: true).WaitAsync(cancellationToken).ConfigureAwait(false);
        var testBed = access.GetTestBed();
        return (testBed, LazyInitializer.EnsureInitialized(ref _resets, () => new RequestedResets(testBed, name)));
    }
}
