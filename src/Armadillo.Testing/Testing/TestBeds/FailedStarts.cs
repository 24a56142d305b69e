using System.Data.Common;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using System.Text.RegularExpressions;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.TestBeds;

/// <summary>Remembers the failed starts of a run, so that equal fixtures fail at once, with the first cause and its bundle.</summary>
/// <param name="warnOnce">Shows a warning once in the run.</param>
/// <remarks>
/// With an adapter, equal fixtures fail at once with the exception of the first failed start. But a start that may have failed by bad luck,
/// such as a timeout, is tried up to three times in a row. An application that fails to start fails its tests, and one further class tries
/// its own start.
/// </remarks>
internal sealed partial class FailedStarts(Action<string> warnOnce)
{
    /// <summary>How many starts in a row may fail by what looks like bad luck.</summary>
    private const int MaxUnluckyStarts = 3;

    /// <summary>Code that starts a fixture may have prepared something for it, such as a file, so one failure proves too little.</summary>
    private const int MaxStartsByCode = 2;

    /// <summary>An application can lose a race at its startup with any type of exception.</summary>
    private const int MaxApplicationStarts = 2;

    private readonly Lock _lock = new();
    private readonly List<FailedStart> _failures = [];
    private readonly HashSet<Type> _startedTypes = [];

    /// <summary>The code that has got an exception from the start of a fixture, and the type of that fixture.</summary>
    private readonly HashSet<(object Caller, Type Fixture)> _informed = [];

    /// <summary>Returns the exception with which a start would fail again; null when it is worth trying.</summary>
    public ExceptionDispatchInfo? Find(StartAttempt attempt)
    {
        lock (_lock)
        {
            if (attempt.Caller is { } caller && _informed.Contains((caller, attempt.FixtureType)))
            {
                // A retry loop.
                return null;
            }

            var equal = _failures.FindAll(failure => failure.Caller is null && failure.Predicts(attempt));
            if (equal.Find(failure => equal.Count >= failure.MaxStarts) is not { } lasting)
            {
                return null;
            }

            NoteInformed(attempt);
            warnOnce($"[{attempt.FixtureType.Name}] not started again: an equal fixture has failed to start, so its exception is repeated");
            return lasting.Error;
        }
    }

    public void NoteFailed(StartAttempt attempt, Exception error)
    {
        lock (_lock)
        {
            NoteInformed(attempt);
            if (TestSkippedException.Skips(error) || _failures.Exists(failure => failure.Error.SourceException == error))
            {
                return;
            }

            _failures.Add(new FailedStart(attempt, ExceptionDispatchInfo.Capture(error))
            {
                Caller = attempt.Caller,
                MaxStarts = ChooseMaxStarts(attempt, error),
            });
        }
    }

    public void NoteStarted(StartAttempt attempt)
    {
        lock (_lock)
        {
            _startedTypes.Add(attempt.FixtureType);
            _failures.RemoveAll(failure => failure.Predicts(attempt));
        }
    }

    /// <summary>A test may let a start fail on purpose, so its failed starts count only if the test has failed with them.</summary>
    public void EndTest(object test, IEnumerable<Exception> exceptions) => EndCaller(test, failure => exceptions.Any(failure.IsQuotedBy));

    /// <summary>So may a set-up, whose failed starts count only if none of its tests could begin.</summary>
    public void EndSetUp(object setUp, bool hasBegunTest) => EndCaller(setUp, _ => !hasBegunTest);

    private static bool MayBeBadLuck(Exception? error) => error switch
    {
        null or FileNotFoundException or DirectoryNotFoundException => false,
        TimeoutException or OperationCanceledException or OutOfMemoryException => true,
        IOException or SocketException or HttpRequestException or PortException or DbException { IsTransient: true } => true,
        InstanceCrashedException crash => crash.Report.Exit.IsOutOfMemory || crash.Report.Exit.Signal is not null,
        TopologyStartException start => MayBeBadLuck(start.Problems[0]),
        _ => ServerTimeout().IsMatch(error.Message) || MayBeBadLuck(error.InnerException),
    };

    /// <summary>A script that the server's own client runs leaves only the text of its error.</summary>
    [GeneratedRegex(@"timed out|timeout (expired|exceeded)|due to \w+ timeout|time exceeded|deadlock", RegexOptions.IgnoreCase)]
    private static partial Regex ServerTimeout();

    private int ChooseMaxStarts(StartAttempt attempt, Exception error)
    {
        if (attempt is { IsDeclaredApplication: true, HasServers: true })
        {
            return MaxApplicationStarts;
        }

        if (MayBeBadLuck(error) || _startedTypes.Contains(attempt.FixtureType))
        {
            return MaxUnluckyStarts;
        }

        return attempt.Caller is null ? 1 : MaxStartsByCode;
    }

    private void EndCaller(object caller, Predicate<FailedStart> hasFailedWith)
    {
        lock (_lock)
        {
            _informed.RemoveWhere(entry => entry.Caller == caller);
            _failures.RemoveAll(failure => failure.Caller == caller && !hasFailedWith(failure));
            _failures.FindAll(failure => failure.Caller == caller).ForEach(failure => failure.Caller = null);
        }
    }

    private void NoteInformed(StartAttempt attempt)
    {
        if (attempt.Caller is { } caller)
        {
            _informed.Add((caller, attempt.FixtureType));
        }
    }

    private sealed class FailedStart(StartAttempt attempt, ExceptionDispatchInfo error)
    {
        private readonly FixtureIdentity _identity = attempt.Identity.Value;

        public ExceptionDispatchInfo Error => error;

        /// <summary>The code that has started the fixture, until it is known to have failed because of that.</summary>
        public object? Caller { get; set; }

        /// <summary>How many equal starts must have failed before no other is tried.</summary>
        public int MaxStarts { get; init; }

        public bool Predicts(StartAttempt other)
        {
            if (attempt is { IsDeclaredApplication: true, HasServers: true } && other.IsDeclaredApplication)
            {
                // No test has configured these instances, so fields that cannot be compared, such as mocks, make no difference.
                return attempt.FixtureType == other.FixtureType;
            }

            return _identity.HasServersOf(other.Identity.Value) && (!attempt.HasServers || _identity.HasDataOf(other.Identity.Value));
        }

        /// <summary>Some frameworks pass on only the text of an exception.</summary>
        public bool IsQuotedBy(Exception other) => other.Message.Contains(error.SourceException.GetFirstLine(), StringComparison.Ordinal);
    }
}

/// <summary>The start of one fixture.</summary>
/// <param name="FixtureType">The class of the fixture.</param>
/// <param name="Identity">Describes the fixture. A run without a failed start does not need that.</param>
internal sealed record StartAttempt(Type FixtureType, Lazy<FixtureIdentity> Identity)
{
    /// <summary>The test or set-up whose own code starts the fixture, and may catch its exception; null for an adapter.</summary>
    public object? Caller { get; init; }

    /// <summary>Whether the fixture has an application, and was created by an adapter or a test framework.</summary>
    public bool IsDeclaredApplication { get; init; }

    /// <summary>Whether the servers have started, so that a failure comes from the fixture's own code or from its application.</summary>
    public bool HasServers { get; set; }
}
