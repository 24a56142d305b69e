using System.Globalization;

namespace Armadillo.Testing.FailurePoints;

/// <summary>A failure point that is set. Disposing it clears the point, and lets the callers that it holds continue.</summary>
public abstract class ActiveFailurePoint : IAsyncDisposable
{
    private static readonly TimeSpan _defaultTimeout = TimeSpan.FromSeconds(30);

    private protected ActiveFailurePoint(string name, Fail fail, IFailurePointTarget target) => (Name, Fail, Target) = (name, fail, target);

    /// <summary>Name of the point.</summary>
    public string Name { get; }

    /// <summary>What it does.</summary>
    public Fail Fail { get; }

    /// <summary>Whether it is known never to have acted. Valid once it is cleared.</summary>
    internal abstract bool WasMissed { get; }

    private protected IFailurePointTarget Target { get; }

    /// <summary>The hits that were counted last.</summary>
    private protected abstract int KnownHits { get; }

    /// <summary>Returns how often it has acted. Callers that it has skipped do not count.</summary>
    /// <exception cref="NotSupportedException">The server does not count hits.</exception>
    public abstract Task<int> CountHitsAsync(CancellationToken cancellationToken = default);

    /// <summary>Waits until it has acted: for a pause, until the callers are held; for a crash, until the process has exited.</summary>
    /// <param name="count">The number of hits since it was set.</param>
    /// <param name="timeout">Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">It has acted less often; the message names the points that were passed.</exception>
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
            throw new TimeoutException($"The {this} was hit {counts}. {ExplainMiss()}".TrimEnd(), e);
        }
    }

    /// <summary>Lets the caller continue that has been held longest. The point stays set.</summary>
    /// <exception cref="InvalidOperationException">It holds none.</exception>
    /// <exception cref="NotSupportedException">It is a point of a server, which holds its callers until it is cleared.</exception>
    public abstract void ReleaseOne();

    /// <summary>Lets all callers continue that it holds now. The point stays set.</summary>
    /// <exception cref="NotSupportedException">It is a point of a server, which holds its callers until it is cleared.</exception>
    public abstract void Release();

    /// <summary>Clears the point.</summary>
    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await ClearAsync(CancellationToken.None).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override string ToString() => $"failure point '{Name}' of {Target.Name} ({Fail})";

    internal abstract Task ClearAsync(CancellationToken cancellationToken);

    /// <summary>Says why it has not acted, or not often enough.</summary>
    internal abstract string ExplainMiss();

    private protected abstract Task WaitCoreAsync(int count, CancellationToken cancellationToken);
}
