using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Instances;

/// <summary>Holds back the cancellation of one HTTP request while its timeout has passed only because of a breakpoint.</summary>
internal sealed class RequestTimeout(TimeSpan timeout, TimeProvider realTime, TimeProvider runningTime)
{
    /// <summary>The client starts its timer a little before the request reaches the handler.</summary>
    private static readonly TimeSpan _tolerance = TimeSpan.FromSeconds(1);

    private readonly long _start = realTime.GetTimestamp();
    private readonly Deadline _deadline = Deadline.After(timeout, runningTime);

    private bool IsPutOff => realTime.GetElapsedTime(_start) > timeout - _tolerance && _deadline.Remaining > _tolerance;

    /// <summary>Runs a part of the request.</summary>
    /// <param name="workAsync">That part.</param>
    /// <param name="cancellationToken">The token of the client, which its timeout cancels too.</param>
    public async Task RunAsync(Func<CancellationToken, Task> workAsync, CancellationToken cancellationToken)
    {
        using var source = new CancellationTokenSource();
        CancellationTokenSource? remainingTime = null;
        CancellationTokenRegistration atDeadline = default;
        try
        {
            using var registration = cancellationToken.Register(OnCancelled);
            await workAsync(source.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (source.IsCancellationRequested)
        {
            // Callers recognize their cancellation by its token.
            throw new TaskCanceledException(e.Message, e, cancellationToken);
        }
        finally
        {
            await atDeadline.DisposeAsync().ConfigureAwait(false);
            remainingTime?.Dispose();
        }

        void OnCancelled()
        {
            if (IsPutOff)
            {
                remainingTime = _deadline.CreateTokenSource(CancellationToken.None);
                atDeadline = remainingTime.Token.Register(source.Cancel);
            }
            else
            {
                source.Cancel();
            }
        }
    }
}
