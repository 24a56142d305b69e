using System.Globalization;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.FailurePoints;

/// <summary>A failure point that is set. Disposing the handle clears the point and releases any paused callers.</summary>
public abstract class ActiveFailurePoint : IAsyncDisposable
{
    private static readonly TimeSpan _defaultTimeout = TimeSpan.FromSeconds(30);

    private protected ActiveFailurePoint(string name, Fail fail, IFailurePointTarget target) => (Name, Fail, Target) = (name, fail, target);

    /// <summary>The name of the point, or the description of the requests that it selects.</summary>
    public string Name { get; }

    /// <summary>The action that the point performs.</summary>
    public Fail Fail { get; }

    /// <summary>Whether it is known never to have acted. Valid once it is cleared.</summary>
    internal bool WasMissed => FinalHits == 0;

    /// <summary>Says after its name that it has acted less often than the test demands; null if not. Valid once it is cleared.</summary>
    internal string? Shortfall => FinalHits switch
    {
        _ when Fail.IsOptional => null,
        0 => "was never hit.",
        { } hits when hits < Fail.Limit && Fail.Limit != int.MaxValue =>
            string.Create(CultureInfo.InvariantCulture, $"was hit only {hits} of {Fail.Limit} times."),
        _ => null,
    };

    /// <summary>How often it has acted; null if that is unknown. Valid once it is cleared.</summary>
    private protected abstract int? FinalHits { get; }

    private protected IFailurePointTarget Target { get; }

    /// <summary>Where it is set, for messages.</summary>
    private protected virtual string Location => Target.Name;

    /// <summary>The hits that were counted last.</summary>
    private protected abstract int KnownHits { get; }

    /// <summary>Returns the number of times that the point has triggered. Skipped callers are not counted.</summary>
    /// <exception cref="NotSupportedException">The server does not count hits.</exception>
    public abstract Task<int> CountHitsAsync(CancellationToken cancellationToken = default);

    /// <summary>Returns the statements that have hit a point at requests so far, with the responses that their clients got.</summary>
    /// <remarks>
    /// A point keeps up to 10,000 statements or 16 MiB. Beyond that, using the result fails.
    /// <para>Each hit is also on the timeline of the failure bundle.</para>
    /// </remarks>
    /// <exception cref="NotSupportedException">It is a named point.</exception>
    public virtual RequestRecording GetHitRequests() =>
        throw new NotSupportedException($"The {this} is a named point, which has no requests. Call {nameof(CountHitsAsync)} instead.");

    /// <summary>
    /// Waits until the point has triggered. For a pause, this waits until the callers are held; for a crash, until the process has exited.
    /// </summary>
    /// <param name="count">The number of hits to wait for, counted since the point was set.</param>
    /// <param name="timeout">The timeout. Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The point triggered fewer times. The message says what did arrive.</exception>
    /// <exception cref="NotSupportedException">The server does not count hits.</exception>
    public async Task WaitForHitAsync(int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        using var limit = Target.GetDeadline(timeout ?? _defaultTimeout).CreateTokenSource(cancellationToken);
        try
        {
            await WaitCoreAsync(count, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            var counts = string.Create(CultureInfo.InvariantCulture, $"{KnownHits} of {count} times");
            throw new TimeoutException($"The {this} was hit {counts} within the timeout of WaitForHitAsync. {ExplainMiss()}".TrimEnd(), e);
        }
    }

    /// <summary>Releases the caller that has been held longest. The point stays set.</summary>
    /// <exception cref="InvalidOperationException">The point holds no caller.</exception>
    /// <exception cref="NotSupportedException">
    /// The point is built into a server, which holds its callers until the point is cleared.
    /// </exception>
    public abstract void ReleaseOne();

    /// <summary>Releases all callers that are currently held. The point stays set.</summary>
    /// <exception cref="NotSupportedException">
    /// The point is built into a server, which holds its callers until the point is cleared.
    /// </exception>
    public abstract void Release();

    /// <summary>Clears the point.</summary>
    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await ClearAsync(CancellationToken.None).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override string ToString() => $"failure point '{Name}' of {Location} ({Fail})";

    internal string DescribeShortfall() => HideSecrets($"The {this} {Shortfall} {(WasMissed ? ExplainMiss() : "")}".TrimEnd());

    internal virtual string HideSecrets(string text) => text;

    internal abstract Task ClearAsync(CancellationToken cancellationToken);

    /// <summary>Says why it has not acted, or not often enough.</summary>
    internal abstract string ExplainMiss();

    private protected abstract Task WaitCoreAsync(int count, CancellationToken cancellationToken);
}
