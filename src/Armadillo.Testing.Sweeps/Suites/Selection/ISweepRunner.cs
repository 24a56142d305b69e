namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Does for one test what the selection has decided. All work on servers and applications is behind it.</summary>
internal interface ISweepRunner
{
    /// <summary>Whether the setting <c>SweepTimeLimit</c> has passed.</summary>
    bool IsOutOfTime { get; }

    /// <summary>What is left of that limit; null without one.</summary>
    TimeSpan? TimeLeft { get; }

    /// <summary>Restores the data before a request, and sends undisturbed copies one after the other.</summary>
    /// <param name="origin">The request whose data is restored.</param>
    /// <param name="order">The requests to send.</param>
    /// <exception cref="SilentCopyException">A copy has not responded.</exception>
    Task<IReadOnlyList<CopyRun>> SendAsync(RecordedRequest origin, IReadOnlyList<RecordedRequest> order);

    /// <summary>Waits until a clock in whole seconds shows another time.</summary>
    Task WaitForNextSecondAsync();

    /// <summary>Runs one sweep.</summary>
    /// <param name="kind">One of <see cref="SweepKinds"/>.</param>
    /// <param name="origin">The request whose data each run begins with.</param>
    /// <param name="requests">One request, or the two of a race.</param>
    /// <returns>One result for each finding, or else one for the whole sweep.</returns>
    Task<IReadOnlyList<RouteSweep>> SweepAsync(string kind, RecordedRequest origin, IReadOnlyList<RecordedRequest> requests);

    /// <summary>Returns a text without the secrets of the servers and the requests.</summary>
    string HideSecrets(string text);
}

/// <summary>An undisturbed copy has not responded in time.</summary>
/// <param name="route">Its route.</param>
internal sealed class SilentCopyException(string route) : Exception(Reason)
{
    public const string Reason = "an undisturbed copy never responded, so no more were sent";

    public string Route => route;
}
