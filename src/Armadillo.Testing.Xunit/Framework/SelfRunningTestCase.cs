using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.Testing.Xunit.Framework;

/// <summary>
/// Runs a test case of another library, which runs its tests itself. What the scope of a test finds at its end fails that test, whose
/// result is deferred until then.
/// </summary>
internal static class SelfRunningTestCase
{
    public static async Task<RunSummary> RunAsync(
        ScopedTestCase testCase,
        IMessageSink diagnosticMessageSink,
        IMessageBus messageBus,
        object[] constructorArguments,
        ExceptionAggregator aggregator,
        CancellationTokenSource cancellationTokenSource)
    {
        var testClass = testCase.TestMethod.TestClass.Class.ToRuntimeType();
        if (aggregator.HasExceptions || testCase.SkipReason is not null || testClass is null)
        {
            return await testCase.Inner.RunAsync(diagnosticMessageSink, messageBus, constructorArguments, aggregator, cancellationTokenSource).ConfigureAwait(false);
        }

        using var scopes = new ScopingMessageBus(testCase, testClass, messageBus, constructorArguments, cancellationTokenSource.Token);
        try
        {
            // The first scope begins now, because a runner that retries announces a test only after it has run.
            var scope = await scopes.BeginAsync(new XunitTest(testCase.Inner, testCase.DisplayName)).ConfigureAwait(false);
            scope.Enter();
            scopes.CompleteArguments(scope);
        }
        catch (Exception e)
        {
            // The test case reports it as its own failure.
            aggregator.Add(e);
            scopes.IsFailing = true;
        }

        RunSummary summary;
        try
        {
            // On the thread pool, because the message bus blocks, and xUnit may have only one thread for all tests.
            summary = await Task.Run(
                () => testCase.Inner.RunAsync(diagnosticMessageSink, scopes, scopes.Arguments, aggregator, cancellationTokenSource))
                .ConfigureAwait(false);
        }
        catch (Exception) when (scopes.HasAborted)
        {
            summary = scopes.Announced;
        }

        await scopes.EndAsync().ConfigureAwait(false);
        summary.Aggregate(scopes.Corrections);
        return summary;
    }
}

/// <summary>Defers the last result of a test case, and all messages after it, until the scope has ended.</summary>
internal sealed class DeferringMessageBus(IMessageBus inner) : IMessageBus
{
    private readonly List<IMessageSinkMessage> _deferredMessages = [];

    /// <summary>Knows whether a failure counts; null when each does.</summary>
    public TestScope? Scope { get; init; }

    /// <summary>How the last test ended.</summary>
    public TestOutcome Outcome => _deferredMessages.FirstOrDefault() switch
    {
        ITestFailed failed when TestSkippedException.Skips(failed.ExceptionTypes, failed.Messages) => TestOutcome.Skipped,
        ITestFailed => TestOutcome.Failed,
        ITestSkipped => TestOutcome.Skipped,
        _ => TestOutcome.Passed,
    };

    /// <summary>The messages of the first test that failed; null when none did.</summary>
    public Exception? FirstFailure { get; private set; }

    public bool QueueMessage(IMessageSinkMessage message)
    {
        if (message is ITestResultMessage)
        {
            Forward();
        }
        else if (_deferredMessages.Count == 0)
        {
            return inner.QueueMessage(message);
        }

        if (message is ITestFailed ignored && Scope?.ReasonToIgnoreFailures is { } reason)
        {
            var skip = new TestSkippedException($"{reason} {ignored.Messages.FirstOrDefault()}");
            message = new TestFailed(ignored.Test, ignored.ExecutionTime, ignored.Output, skip);
        }

        _deferredMessages.Add(message);
        if (message is ITestFailed failed && Outcome == TestOutcome.Failed)
        {
            FirstFailure ??= new InvalidOperationException(string.Join(Environment.NewLine, failed.Messages));
        }

        return true;
    }

    /// <summary>Sends the deferred messages, with the output of the scope, and as a failure when the scope has found problems.</summary>
    /// <returns>Whether a passed or skipped test became a failed one.</returns>
    public bool Release(IReadOnlyList<Exception> problems, string output)
    {
        var isNewFailure = false;
        if (_deferredMessages is [ITestResultMessage result, ..])
        {
            var text = result.Output + output;
            switch (result)
            {
                case var _ when Outcome != TestOutcome.Failed && problems.Count > 0:
                    // The framework has counted a test that skipped itself as failed already.
                    isNewFailure = result is not ITestFailed;
                    _deferredMessages[0] = new TestFailed(result.Test, result.ExecutionTime, text, TestProblems.Combine(problems));
                    break;
                case ITestPassed:
                    _deferredMessages[0] = new TestPassed(result.Test, result.ExecutionTime, text);
                    break;
                case ITestFailed failed:
                    _deferredMessages[0] = new TestFailed(
                        result.Test,
                        result.ExecutionTime,
                        text,
                        [.. failed.ExceptionTypes, .. problems.Select(p => p.GetType().FullName!)],
                        [.. failed.Messages, .. problems.Select(p => p.Message)],
                        [.. failed.StackTraces, .. problems.Select(p => p.StackTrace ?? "")],
                        [.. failed.ExceptionParentIndices, .. problems.Select(_ => -1)]);
                    break;
            }
        }

        Forward();
        return isNewFailure;
    }

    public void Dispose()
    {
        // Release has sent everything, and the inner bus belongs to the caller.
    }

    private void Forward()
    {
        foreach (var message in _deferredMessages)
        {
            inner.QueueMessage(message);
        }

        _deferredMessages.Clear();
    }
}
