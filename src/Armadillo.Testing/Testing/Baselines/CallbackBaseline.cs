using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Baselines;

/// <summary>
/// The baseline of a server that the user's code resets. The slow path calls it again while the applications are stopped.
/// </summary>
internal sealed class CallbackBaseline(Topology topology, Instance instance) : ServerBaseline(topology, instance)
{
    public static bool AppliesTo(Instance instance) =>
        instance.Plan.Spec.Reset is not null || instance.Plan.CallbackServer?.Current.Reset is not null;

    public override bool CanRepeatFastPath => true;

    public override Task CaptureAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        await RestoreAsync(cancellationToken).ConfigureAwait(false);
        return null;
    }

    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        try
        {
            // A callback that ignores its token must not hold up the cleanup.
            await Task.Run(() => ResetAsync(cancellationToken), cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InvalidOperationException($"the Reset callback of {Instance.Name} threw {e.GetType().Name}: {e.Message}", e);
        }
    }

    public override void ClosePooledConnections()
    {
        if (Instance.ClientEndpoint is { } endpoint)
        {
            ConnectionPools.Clear([endpoint.Port]);
        }
    }

    /// <summary>Nothing is known about the server's data, so there is nothing to compare. The output of the first test says so.</summary>
    public override Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        Warn($"Tests:{nameof(TestOptions.VerifyReset)} does not check this server, because a callback resets it and no kit can dump it");
        return Task.FromResult<IReadOnlyList<string>>([]);
    }

    private Task ResetAsync(CancellationToken cancellationToken) =>
        Instance.Plan.Spec.Reset?.Invoke(Instance, cancellationToken)
        ?? Instance.Plan.CallbackServer?.Current.Reset?.Invoke(cancellationToken)
        ?? Task.CompletedTask;
}
