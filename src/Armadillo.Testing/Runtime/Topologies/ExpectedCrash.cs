using Armadillo.Testing.Time;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing;

/// <summary>
/// An exit that a test expects without causing it directly, for example by a failure point that crashes the server. The test fails if the
/// exit does not come.
/// </summary>
public sealed class ExpectedCrash : IDisposable
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);
    private readonly Crashes _owner;
    private readonly Deadlines _deadlines;
    private readonly TaskCompletionSource<CrashReport> _report = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal ExpectedCrash(Crashes owner, Deadlines deadlines, Instance instance)
    {
        _owner = owner;
        _deadlines = deadlines;
        Instance = instance;
    }

    /// <summary>The instance.</summary>
    public Instance Instance { get; }

    /// <summary>Whether it did not run when the crash was expected, so that its start may fail.</summary>
    internal bool IsForStart { get; init; }

    /// <summary>Whether the process has exited, or need not. The report follows later.</summary>
    internal bool IsSatisfied { get; set; }

    /// <summary>The crash report, or <see langword="null"/> until the process has exited.</summary>
    public CrashReport? Report => _report.Task.IsCompletedSuccessfully ? _report.Task.Result : null;

    /// <summary>Waits for the exit.</summary>
    /// <param name="timeout">The timeout. Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The report of the exit.</returns>
    /// <exception cref="TimeoutException">The process is still running.</exception>
    /// <exception cref="InvalidOperationException">The test has killed the process, which is no crash.</exception>
    /// <exception cref="InstanceCrashedException">Another instance crashed.</exception>
    public Task<CrashReport> WaitAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) => _owner.CancelOnCrashAsync(
        async token =>
        {
            var startTimestamp = _deadlines.Time.GetTimestamp();
            using var limit = _deadlines.Within(timeout ?? DefaultTimeout).CreateTokenSource(token);
            try
            {
                await ThrowIfKilledAsync(limit.Token).ConfigureAwait(false);
                return await _report.Task.WaitAsync(limit.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException e) when (!token.IsCancellationRequested)
            {
                var seconds = _deadlines.Time.GetElapsedTime(startTimestamp).TotalSeconds;
                throw new TimeoutException(
                    $"{Instance.Name} was expected to crash within {seconds:0.#} s (the timeout of WaitAsync) and is {Instance.State}.", e);
            }
        },
        cancellationToken);

    /// <summary>Lets the test pass even if the instance does not crash.</summary>
    /// <returns>This expectation.</returns>
    public ExpectedCrash AllowNoEffect()
    {
        IsSatisfied = true;
        return this;
    }

    /// <summary>Ends the expectation, so that a later exit counts as a crash.</summary>
    public void Dispose() => _owner.Forget(this);

    internal void SetReport(CrashReport report) => _report.TrySetResult(report);

    private async Task ThrowIfKilledAsync(CancellationToken cancellationToken)
    {
        if (IsForStart || Instance.Parts.Run is not { IsKillRequested: true } run)
        {
            return;
        }

        await Task.WhenAny(_report.Task, run.ExitHandled.Task).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (Report is null && run.IsExitRequested)
        {
            throw new InvalidOperationException(
                $"{Instance.Name} was killed on request, as by KillAsync, which is no crash and has no report. To crash it, call "
                + "SignalAsync(ProcessSignal.Kill) on its Instance.");
        }
    }
}
