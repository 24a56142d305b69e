using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.FailurePoints;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.FailurePoints;

/// <summary>The failure points that one test sets for code in the test process. They flow with its execution context.</summary>
internal sealed class LocalFailurePoints : IFailurePointTarget
{
    private static readonly Lazy<bool> _isAttached = new(static () =>
        Type.GetType("Armadillo.FailurePoints.FailPoint, Armadillo.FailurePoints")
            ?.GetMethod("Attach", BindingFlags.Static | BindingFlags.NonPublic)
            ?.Invoke(null, [(Func<string, CancellationToken, Task<string>>)RespondAsync]) is true);

    private readonly Action<string> _note;
    private readonly Func<TimeSpan, Deadline> _getDeadline;

    /// <param name="time">The clock.</param>
    /// <param name="note">Adds a line to the timelines of the test's topologies.</param>
    /// <param name="getDeadline">Returns when a wait ends.</param>
    public LocalFailurePoints(TimeProvider time, Action<string> note, Func<TimeSpan, Deadline> getDeadline)
    {
        (Time, _note, _getDeadline) = (time, note, getDeadline);
        Set = new FailurePointSet(this, requests: null);
    }

    /// <summary>The points of the test that the calling code belongs to; null outside of tests.</summary>
    public static LocalFailurePoints? Current => Of(CallerContext.Current.Test);

    public FailurePointSet Set { get; }

    /// <summary>Returns whether the calling code has the context of the test run, as the work of a fixture has. Default: no.</summary>
    public Func<bool> IsCallerInRun { get; init; } = static () => false;

    /// <summary>Identifies the test while it runs; null afterwards.</summary>
    public object? RunningTest { get; set; }

    /// <summary>The points that the test has set at requests, on any topology.</summary>
    public ConcurrentQueue<RequestFailurePoint> RequestPoints { get; } = [];

    public string Name => "the test process";

    public object? CurrentRun => this;

    public bool IsSuspended => false;

    public string Advice =>
        "Only code that the test calls sees its points; for a WebApplicationFactory, set Server.PreserveExecutionContext to true "
        + "before you create the client.";

    public TimeProvider Time { get; }

    public static LocalFailurePoints? Of(AmbientTest? test) => (LocalFailurePoints?)test?.FailurePoints;

    public void CheckAccess()
    {
    }

    public void Check(Fail fail)
    {
        if (fail.Action == FailAction.Crash)
        {
            throw new InvalidOperationException(
                "A crash in the test process would end all tests. Run the application as a process, with ApplicationSpec<Program>.");
        }

        if (!_isAttached.Value)
        {
            throw new InvalidOperationException(
                "The test process has no failure points: nothing references Armadillo.FailurePoints, or its feature switch is off.");
        }
    }

    public Task CrashAsync() => throw new NotSupportedException();

    public void Note(string text) => _note(text);

    public Deadline GetDeadline(TimeSpan timeout) => _getDeadline(timeout);

    private static Task<string> RespondAsync(string name, CancellationToken cancellationToken) =>
        Current?.Set.RespondAsync(new FailurePointHit("", name, name), cancellationToken) ?? Task.FromResult(TestHostClient.Continue);
}
