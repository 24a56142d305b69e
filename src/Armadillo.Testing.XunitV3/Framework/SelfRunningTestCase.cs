using System.Text;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Xunit.Sdk;
using Xunit.v3;

namespace Armadillo.Testing.XunitV3.Framework;

/// <summary>
/// Runs a test case of another library, which runs its tests itself. What the scope of a test finds at its end fails that test, whose
/// result is deferred until then.
/// </summary>
internal static class SelfRunningTestCase
{
    public static async ValueTask<RunSummary> RunAsync(ISelfExecutingXunitTestCase testCase, AssemblyRun run, TestCaseRunArguments arguments)
    {
        if (arguments.Aggregator.HasExceptions || !arguments.ExplicitOption.Selects(testCase))
        {
            return await arguments.RunAsync(testCase).ConfigureAwait(true);
        }

        using var scopes = new ScopingMessageBus(testCase, run, arguments);
        TestScope scope;
        try
        {
            // The first scope begins now, because a runner that retries announces a test only after it has run.
            scope = await scopes.BeginAsync(testCase.UniqueID, testCase.TestCaseDisplayName).ConfigureAwait(true);
        }
        catch (Exception e) when (TestSkippedException.Skips(e))
        {
            XunitRunnerHelper.SkipTestCases(arguments.MessageBus, arguments.CancellationTokenSource, [testCase], e.Message);
            return new RunSummary { Total = 1, Skipped = 1 };
        }
        catch (Exception e)
        {
            return XunitRunnerHelper.FailTestCases(arguments.MessageBus, arguments.CancellationTokenSource, [testCase], e);
        }

        scope.Enter();
        arguments.Aggregator.Run(() => scopes.CompleteArguments(scope));
        var summary = await arguments.CopyWith(scopes, scopes.Arguments).RunAsync(testCase).ConfigureAwait(true);
        await scopes.EndAsync().ConfigureAwait(true);
        summary.Aggregate(scopes.Corrections);
        return summary;
    }
}

/// <summary>A test of a self-running test case. Output and attachments are added to the deferred result.</summary>
internal sealed class SelfRunningTestRun(TestIdentity test, DeferringMessageBus deferringBus, CancellationToken cancellationToken)
    : ITestRun
{
    public TestIdentity Test => test;

    public CancellationToken CancellationToken => cancellationToken;

    public void WriteOutput(string text) => deferringBus.WriteOutput(text);

    public void Attach(string name, string path)
    {
        WriteOutput($"attached: {name} ({path})");
        deferringBus.Attach(name, path);
    }
}

/// <summary>Defers the last result of a test case, and all messages after it, until the scope has ended.</summary>
internal sealed class DeferringMessageBus(IMessageBus inner) : IMessageBus
{
    private readonly List<IMessageSinkMessage> _deferredMessages = [];
    private readonly StringBuilder _output = new();
    private readonly Dictionary<string, TestAttachment> _attachments = [];

    /// <summary>Knows whether a failure counts; null when each does.</summary>
    public TestScope? Scope { get; set; }

    /// <summary>How many tests skipped themselves.</summary>
    public int SkippedCount { get; private set; }

    /// <summary>How the last test ended.</summary>
    public TestOutcome Outcome => _deferredMessages.FirstOrDefault() switch
    {
        ITestFailed => TestOutcome.Failed,
        ITestSkipped or ITestNotRun => TestOutcome.Skipped,
        _ => TestOutcome.Passed,
    };

    /// <summary>The messages of the first test that failed; null when none did.</summary>
    public Exception? FirstFailure { get; private set; }

    public bool QueueMessage(IMessageSinkMessage message)
    {
        // For xUnit the end of a test is a result too; it belongs to the one before.
        if (message is ITestResultMessage and not ITestFinished)
        {
            Forward();
        }
        else if (_deferredMessages.Count == 0)
        {
            return inner.QueueMessage(message);
        }

        if (message is ITestFailed failed)
        {
            if (Scope?.ReasonToIgnoreFailures is not null || TestSkippedException.Skips(failed.ExceptionTypes, failed.Messages))
            {
                message = Skip(failed);
            }
            else
            {
                FirstFailure ??= new InvalidOperationException(string.Join(Environment.NewLine, failed.Messages));
            }
        }

        _deferredMessages.Add(message);
        return true;
    }

    public void WriteOutput(string text)
    {
        lock (_output)
        {
            _output.AppendLine(text);
        }
    }

    public void Attach(string name, string path) => _attachments[AttachmentName.GetUniqueName(name, _attachments)] = AttachmentName.IsText(path)
        ? TestAttachment.Create(File.ReadAllText(path))
        : TestAttachment.Create(File.ReadAllBytes(path), AttachmentName.BundleMediaType);

    /// <summary>Sends the deferred messages, with the output of the scope, and as a failure when the scope has found problems.</summary>
    /// <returns>Whether a passed or skipped test became a failed one.</returns>
    public bool Release(IReadOnlyList<Exception> problems)
    {
        var isNewFailure = false;
        if (problems.Count > 0 && _deferredMessages is [ITestResultMessage result and (ITestPassed or ITestFailed or ITestSkipped), ..])
        {
            isNewFailure = result is not ITestFailed;
            _deferredMessages[0] = CreateFailedResult(result, problems);
        }

        foreach (var message in _deferredMessages.OfType<TestResultMessage>())
        {
            message.Output += _output;
            if (message is TestFinished finished && _attachments.Count > 0)
            {
                finished.Attachments = finished.Attachments.Concat(_attachments).DistinctBy(a => a.Key).ToDictionary();
            }
        }

        Forward();
        return isNewFailure;
    }

    // The message bus belongs to the framework.
    public void Dispose()
    {
    }

    private TestSkipped Skip(ITestFailed result)
    {
        SkippedCount++;
        return new TestSkipped
        {
            AssemblyUniqueID = result.AssemblyUniqueID,
            TestCollectionUniqueID = result.TestCollectionUniqueID,
            TestClassUniqueID = result.TestClassUniqueID,
            TestMethodUniqueID = result.TestMethodUniqueID,
            TestCaseUniqueID = result.TestCaseUniqueID,
            TestUniqueID = result.TestUniqueID,
            ExecutionTime = result.ExecutionTime,
            FinishTime = result.FinishTime,
            Output = result.Output,
            Warnings = result.Warnings,
            Reason = result.Messages[0],
        };
    }

    private static TestFailed CreateFailedResult(ITestResultMessage result, IReadOnlyList<Exception> problems)
    {
        var problemMetadata = ExceptionUtility.ExtractMetadata(TestProblems.Combine(problems));
        var originalFailure = result as ITestFailed;
        return new TestFailed
        {
            AssemblyUniqueID = result.AssemblyUniqueID,
            TestCollectionUniqueID = result.TestCollectionUniqueID,
            TestClassUniqueID = result.TestClassUniqueID,
            TestMethodUniqueID = result.TestMethodUniqueID,
            TestCaseUniqueID = result.TestCaseUniqueID,
            TestUniqueID = result.TestUniqueID,
            ExecutionTime = result.ExecutionTime,
            FinishTime = result.FinishTime,
            Output = result.Output,
            Warnings = result.Warnings,
            Cause = originalFailure?.Cause ?? problemMetadata.Cause,
            ExceptionTypes = [.. originalFailure?.ExceptionTypes ?? [], .. problemMetadata.ExceptionTypes],
            Messages = [.. originalFailure?.Messages ?? [], .. problemMetadata.Messages],
            StackTraces = [.. originalFailure?.StackTraces ?? [], .. problemMetadata.StackTraces],
            ExceptionParentIndices = [.. originalFailure?.ExceptionParentIndices ?? [], .. problemMetadata.ExceptionParentIndices.Select(i => i < 0 ? i : i + (originalFailure?.ExceptionTypes.Length ?? 0))],
        };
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
