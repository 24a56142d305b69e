using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hints;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>How a test ended, and what its steps have found since.</summary>
/// <param name="outcome">How its body ended.</param>
/// <param name="failure">The exception of the body; null when there was none.</param>
internal sealed class TestEnd(TestOutcome outcome, Exception? failure)
{
    public Exception? Failure => failure;

    /// <summary>The exception of the body and all that have caused it.</summary>
    public IEnumerable<Exception> FailureChain => GetChain(failure);

    /// <summary>Whether it failed because something did not happen in time.</summary>
    public bool IsTimeout => FailureChain.Any(static e => e is TimeoutException or OperationCanceledException

        // Those of xUnit and NUnit for the timeout of a test; NUnit passes only its message.
        || e.GetType().Name == "TestTimeoutException" || e.Message.StartsWith("Test exceeded ", StringComparison.Ordinal));

    /// <summary>Exceptions that fail the test, besides its own.</summary>
    public Problems Problems { get; } = new();

    public TestOutcome Outcome => Problems.All.Count > 0 ? TestOutcome.Failed : outcome;

    /// <summary>Whether the exception of the test, or one of its problems, names the cause, so that a hint would be a second one.</summary>
    public bool IsExplained
    {
        get => field || FailureChain.Any(e => e is IExplainedFailure { IsExplained: true } or InstanceCrashedException
            || e.Message.Contains("\n  hint: ", StringComparison.Ordinal));
        set;
    }

    /// <summary>The hint with the strongest evidence among those of all its topologies; null for none.</summary>
    public Hint? Hint { get; private set; }

    public void Offer(Hint? hint)
    {
        if (Hint is null || hint?.Kind < Hint.Kind)
        {
            Hint = hint;
        }
    }

    private static IEnumerable<Exception> GetChain(Exception? failure) => failure switch
    {
        null => [],
        AggregateException aggregate => aggregate.InnerExceptions.SelectMany(GetChain).Prepend(aggregate),
        _ => GetChain(failure.InnerException).Prepend(failure),
    };
}
