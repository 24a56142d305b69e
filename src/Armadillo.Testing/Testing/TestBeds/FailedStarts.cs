using System.Data.Common;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.TestBeds;

/// <summary>Remembers the failed starts of a run, so that equal fixtures fail at once, with the first cause and its bundle.</summary>
internal sealed class FailedStarts
{
    /// <summary>How many starts in a row may fail by what looks like bad luck.</summary>
    private const int MaxUnluckyStarts = 3;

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
            var isRetry = attempt.Caller is { } caller && _informed.Contains((caller, attempt.FixtureType));
            var equal = _failures.FindAll(failure => !isRetry && failure.Test is null && failure.Predicts(attempt.Identity.Value));
            var lasting = equal.Find(failure => !failure.MayBeBadLuck || equal.Count >= MaxUnluckyStarts);
            if (lasting is not null)
            {
                NoteInformed(attempt);
            }

            return lasting?.Error;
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

            _failures.Add(new FailedStart(attempt.Identity.Value, attempt.HasServers, ExceptionDispatchInfo.Capture(error))
            {
                Test = attempt.Test,
                MayBeBadLuck = MayBeBadLuck(error) || _startedTypes.Contains(attempt.FixtureType),
            });
        }
    }

    public void NoteStarted(StartAttempt attempt)
    {
        lock (_lock)
        {
            _startedTypes.Add(attempt.FixtureType);
            _failures.RemoveAll(failure => failure.Predicts(attempt.Identity.Value));
        }
    }

    /// <summary>A test may let a start fail on purpose, so its failed starts count only if the test has failed with them.</summary>
    public void EndTest(object test, IEnumerable<Exception> exceptions)
    {
        lock (_lock)
        {
            _informed.RemoveWhere(entry => entry.Caller == test);
            _failures.RemoveAll(failure => failure.Test == test && !exceptions.Any(failure.IsQuotedBy));
            _failures.FindAll(failure => failure.Test == test).ForEach(failure => failure.Test = null);
        }
    }

    private static bool MayBeBadLuck(Exception? error) => error switch
    {
        null or FileNotFoundException or DirectoryNotFoundException => false,
        TimeoutException or OperationCanceledException or OutOfMemoryException => true,
        IOException or SocketException or HttpRequestException or PortException or DbException { IsTransient: true } => true,
        InstanceCrashedException crash => crash.Report.Exit.IsOutOfMemory || crash.Report.Exit.Signal is not null,
        TopologyStartException start => MayBeBadLuck(start.Problems[0]),
        _ => MayBeBadLuck(error.InnerException),
    };

    private void NoteInformed(StartAttempt attempt)
    {
        if (attempt.Caller is { } caller)
        {
            _informed.Add((caller, attempt.FixtureType));
        }
    }

    private sealed class FailedStart(FixtureIdentity identity, bool hadServers, ExceptionDispatchInfo error)
    {
        public ExceptionDispatchInfo Error => error;

        /// <summary>The test that has started the fixture, until that test ends.</summary>
        public object? Test { get; set; }

        public bool MayBeBadLuck { get; init; }

        public bool Predicts(FixtureIdentity other) => identity.HasServersOf(other) && (!hadServers || identity.HasDataOf(other));

        /// <summary>Some frameworks pass on only the text of an exception.</summary>
        public bool IsQuotedBy(Exception other) => other.Message.Contains(error.SourceException.GetFirstLine(), StringComparison.Ordinal);
    }
}

/// <summary>The start of one fixture.</summary>
/// <param name="FixtureType">The class of the fixture.</param>
/// <param name="Identity">Describes the fixture. A run without a failed start does not need that.</param>
internal sealed record StartAttempt(Type FixtureType, Lazy<FixtureIdentity> Identity)
{
    /// <summary>The test or set-up whose own code starts the fixture, and may try again; null when an adapter starts it.</summary>
    public object? Caller { get; init; }

    /// <summary>The calling test; null outside of tests.</summary>
    public object? Test { get; init; }

    /// <summary>Whether the servers have started, so that a failure comes from the fixture's own code or from its application.</summary>
    public bool HasServers { get; set; }
}
