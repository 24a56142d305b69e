using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.FailurePoints;

/// <summary>How a sweep runs.</summary>
/// <remarks>
/// <para>
/// The name of a point says where it fails. <c>after X, without Y and Z</c> is the moment when one of several parallel effects has reached
/// its server, and the others never do. In <c>without COMMIT (UPDATE accounts)</c>, the parentheses name what the transaction has written.
/// </para>
/// <para>
/// An action that does not return within a minute fails the sweep. In the remaining runs, the limit is three times the duration of the
/// slowest action, but at least 10 s.
/// </para>
/// </remarks>
public sealed record SweepOptions
{
    /// <summary>Creates what the action needs, after each reset. Its calls are not swept. Default: nothing.</summary>
    public Func<CancellationToken, Task>? Arrange { get; init; }

    /// <summary>
    /// Whether each point throws instead of crashing the process. The points are then activities and marked failure points, and never
    /// those of the connections. Default: no.
    /// </summary>
    public bool Throw { get; init; }

    /// <summary>Time that the application gets to restore the invariant. Default: 10 s, times the option TimeoutMultiplier.</summary>
    /// <remarks>
    /// A wrong result is checked again for this long after the system has become idle, and for 1 s once a point has failed. If the result
    /// is right but recorded effects are missing, a crash sweep waits for them for this long, at least 10 s. It does not wait for the
    /// effects of the request itself unless the application polls a server.
    /// <para>
    /// If the caller got a success although a connection broke, the sweep waits for a retry for <c>RecoveryTimeout</c>, but at least 5 s.
    /// Its summary says if none came.
    /// </para>
    /// </remarks>
    public TimeSpan RecoveryTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Further fixtures whose servers the action uses. They are reset, disturbed and compared together with those of the swept fixture,
    /// and need <see cref="ObserveConnectionsAttribute"/> too. Default: the fixtures that the action turns out to write to.
    /// </summary>
    public IReadOnlyList<ITopologyFixture> OtherFixtures { get; init; } = [];

    /// <summary>The only point to try, as a failed sweep names it, for example <c>after INSERT orders</c>. Default: all.</summary>
    /// <remarks>An unknown name fails the sweep, which lists the points.</remarks>
    public string? Only { get; init; }

    /// <summary>Whether the sweep ends at the first point that breaks the invariant. Default: no.</summary>
    public bool StopAtFirstFailure { get; init; }

    /// <summary>
    /// Gets the progress and the summary of a sweep that has passed. Default: the summary goes to the output of the test, and a long sweep
    /// shows its progress on the console.
    /// </summary>
    public Action<string>? Output { get; init; }

    /// <summary>Gets the summary of a sweep that has passed, before the sweep returns it. Default: nothing.</summary>
    public Action<SweepSummary>? OnSummary { get; init; }

    /// <summary>
    /// Whether the caller repeats an action that has failed, once, after the recovery. Without an invariant, the action must then have
    /// happened exactly once. Default: no.
    /// </summary>
    public bool CallerRepeats { get; init; }

    /// <summary>
    /// What a sweep without an invariant does not compare: tables, collections, groups of keys and servers, or their fields, as in
    /// <c>audit</c> and <c>outbox.attempts</c>. <c>options[name=cron]</c> is a row by its key, <c>response.NAME</c> is a field of the
    /// responses, <c>POST /search</c> is a call, and <c>*</c> stands for any text. Default: nothing.
    /// </summary>
    /// <remarks>
    /// It also accepts the blind spots and other gaps that fail a sweep. The message of that failure has the entries.
    /// <para>Those entries also work when an invariant decides alone.</para>
    /// </remarks>
    public IReadOnlyList<string> Ignore { get; init; } = [];

    /// <summary>The levels of findings that do not fail a sweep without an invariant. Its summary lists them. Default: none.</summary>
    public SweepFindings Allow { get; init; }

    /// <summary>The tolerances that are findings in a sweep without an invariant. Default: none.</summary>
    public SweepTolerances Disallow { get; init; }

    /// <summary>
    /// The calls and messages that do no harm when they are sent again, as in <c>POST /tax/calculate</c>; <c>*</c> stands for any text.
    /// One that is missing is still a finding. Default: none.
    /// </summary>
    public IReadOnlyList<string> SafeToRepeat { get; init; } = [];

    /// <summary>
    /// Further headers by which a receiver recognizes the copy of a call. Default: those named like <c>Idempotency-Key</c>,
    /// <c>PayPal-Request-Id</c> and <c>Repeatability-Request-ID</c>.
    /// </summary>
    public IReadOnlyList<string> IdempotencyHeaders { get; init; } = [];

    /// <summary>
    /// Gets a response below 400 and its body, and returns whether the application has refused the action, as a form with an error does.
    /// Default: the serial runs and the form of the response tell.
    /// </summary>
    public Func<HttpResponseMessage, string, bool>? IsRefusal { get; init; }

    /// <summary>A further check for a sweep without an invariant. It throws while the data is inconsistent. Default: none.</summary>
    /// <remarks>With it, a blind spot does not fail the sweep, so let it check the data that the sweep cannot compare.</remarks>
    public Func<CancellationToken, Task>? Invariant { get; init; }
}
