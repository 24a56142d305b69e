using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.MSTest.Running;

/// <summary>
/// Runs one attempt at a test, or at one of its data rows, in a scope, which begins before MSTest creates the class and ends after its
/// disposal: inside <c>[Retry]</c>, outside <c>[Timeout]</c>.
/// </summary>
/// <param name="inner">The user's attribute, which may be a subclass.</param>
[AttributeUsage(AttributeTargets.Method)]
[SuppressMessage("Usage", "MSTEST0057", Justification = "The place in the source is that of the inner attribute.")]
internal sealed class ScopedTestMethodAttribute(TestMethodAttribute inner) : TestMethodAttribute(inner.DeclaringFilePath, inner.DeclaringLineNumber ?? -1)
{
    public override async Task<TestResult[]> ExecuteAsync(ITestMethod testMethod)
    {
        var testClass = testMethod.MethodInfo.ReflectedType!;
        var run = new MSTestRun(testMethod);
        var assemblyRun = ArmadilloTestsAttribute.Runs.Get(testClass.Assembly);
        using (assemblyRun.Enter())
        {
            TestResult[] results;
            MSTestRun.Current.Value = run;
            try
            {
                var requirements = testMethod.MethodInfo.GetCustomAttributes<RequirementAttribute>();
                run.Scope = await assemblyRun.BeginAsync(run, testClass, [], requirements).ConfigureAwait(false);
                run.Scope.Enter();
                results = await ExecuteInScopeAsync(run.Scope, testMethod).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                results = [Results.FromException(e)];
            }
            finally
            {
                MSTestRun.Current.Value = null;
            }

            run.AddTo(results[^1]);
            return results;
        }
    }

    private async Task<TestResult[]> ExecuteInScopeAsync(TestScope scope, ITestMethod testMethod)
    {
        TestResult[] results = [];
        try
        {
            var body = inner.ExecuteAsync(testMethod);
            await scope.WaitForBodyAsync(body, static () => { }).ConfigureAwait(false);
            results = [.. (await body.ConfigureAwait(false)).Select(Results.TranslateSkip)];
        }
        catch (Exception e)
        {
            results = [Results.FromException(e)];
        }

        var failed = results.FirstOrDefault(result => Results.GetOutcome(result) == TestOutcome.Failed);
        var failure = failed is null ? null : Results.GetException(failed);
        var problems = await scope.EndAsync(failed is null ? Results.GetOutcome(results[^1]) : TestOutcome.Failed, failure).ConfigureAwait(false);
        return problems.Count == 0 ? results : [.. results[..^1], Results.AddProblems(results[^1], failure, problems)];
    }
}

/// <summary>Translates between results of MSTest and exceptions of this library.</summary>
internal static class Results
{
    public static TestOutcome GetOutcome(TestResult result) => result.Outcome switch
    {
        UnitTestOutcome.Passed => TestOutcome.Passed,
        UnitTestOutcome.Inconclusive or UnitTestOutcome.Ignored or UnitTestOutcome.NotRunnable => TestOutcome.Skipped,
        _ => TestOutcome.Failed,
    };

    /// <summary>Returns what the test threw, which MSTest wraps.</summary>
    public static Exception GetException(TestResult result) =>
        result.TestFailureException?.InnerException ?? result.TestFailureException ?? new InvalidOperationException($"The test ended as {result.Outcome}.");

    public static TestResult FromException(Exception exception) => TestSkippedException.Skips(exception)
        ? new TestResult { Outcome = UnitTestOutcome.Inconclusive, TestFailureException = new AssertInconclusiveException(exception.Message) }
        : new TestResult { Outcome = UnitTestOutcome.Failed, TestFailureException = exception };

    /// <summary>MSTest shows an inconclusive test as skipped.</summary>
    public static TestResult TranslateSkip(TestResult result)
    {
        for (var exception = result.TestFailureException; exception is not null; exception = exception.InnerException)
        {
            if (exception is TestSkippedException)
            {
                return Copy(result, FromException(exception));
            }
        }

        return result;
    }

    /// <summary>Fails a test with what its scope found. A crash comes before what the test saw of it.</summary>
    public static TestResult AddProblems(TestResult result, Exception? failure, IReadOnlyList<Exception> problems)
    {
        var ownFailure = result.TestFailureException is { } exception && GetOutcome(result) == TestOutcome.Failed ? exception : null;
        var hasCrashed = failure is not null && problems.Any(problem => problem is InstanceCrashedException && problem.InnerException == failure);
        IEnumerable<Exception?> inOrder = hasCrashed ? [.. problems, ownFailure] : [ownFailure, .. problems];
        return Copy(result, FromException(new ScopeException([.. inOrder.OfType<Exception>()])));
    }

    private static TestResult Copy(TestResult source, TestResult target)
    {
        target.DisplayName = source.DisplayName;
        target.LogOutput = source.LogOutput;
        target.LogError = source.LogError;
        target.DebugTrace = source.DebugTrace;
        target.TestContextMessages = source.TestContextMessages;
        target.Duration = source.Duration;
        target.DatarowIndex = source.DatarowIndex;
        target.ResultFiles = source.ResultFiles;
        return target;
    }

    /// <summary>MSTest shows the message and the stack of one exception.</summary>
    private sealed class ScopeException(IReadOnlyList<Exception> problems)
        : Exception(string.Join(Environment.NewLine + Environment.NewLine, problems.Select(problem => problem.Message)), problems[0])
    {
        public override string? StackTrace => problems.Select(problem => problem.StackTrace).FirstOrDefault(stack => stack is not null);
    }
}
