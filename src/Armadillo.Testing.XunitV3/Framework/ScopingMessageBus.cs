using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Xunit.Sdk;
using Xunit.v3;

namespace Armadillo.Testing.XunitV3.Framework;

/// <summary>Gives each test of another library's test case its own scope, when the test is announced on the message bus.</summary>
internal sealed class ScopingMessageBus(IXunitTestCase testCase, AssemblyRun run, TestCaseRunArguments arguments) : IMessageBus
{
    private readonly Lock _lock = new();
    private readonly AnnouncedRows _rows = new AnnouncedRows(testCase.TestCaseDisplayName, testCase.GetType()).Enter();

    /// <summary>Null also for a test whose scope could not begin.</summary>
    private (TestScope Scope, DeferringMessageBus Bus)? _current;
    private TestScope? _lastScope;
    private RunSummary _corrections;

    /// <summary>The constructor arguments. The runners of all tests hold this array, so each scope writes its own into it.</summary>
    public object?[] Arguments { get; } = [.. arguments.ConstructorArguments];

    /// <summary>What the ends of the scopes have changed about the runner's counts.</summary>
    public RunSummary Corrections => _corrections;

    public async Task<TestScope> BeginAsync(string id, string displayName)
    {
        var bus = new DeferringMessageBus(arguments.MessageBus);
        var test = new TestIdentity(id, displayName, testCase.TestClassName, testCase.TestMethodName);
        var testRun = new SelfRunningTestRun(test, bus, arguments.CancellationTokenSource.Token);
        var requirements = testCase.TestMethod.Method.GetCustomAttributes<RequirementAttribute>();
        var scope = await run.BeginAsync(testRun, testCase.TestClass.Class, arguments.ConstructorArguments, requirements)
            .ConfigureAwait(false);
        if (_lastScope is not null)
        {
            scope.Follow(_lastScope);
        }

        bus.Scope = scope;
        (_current, _lastScope) = ((scope, bus), scope);
        return scope;
    }

    public void CompleteArguments(TestScope scope)
    {
        var scoped = new ScopedArguments(testCase.TestClass, arguments.ConstructorArguments);
        scoped.Complete(scope);
        scoped.Values.CopyTo(Arguments, 0);
    }

    public async Task EndAsync()
    {
        if (_current is not var (scope, bus))
        {
            return;
        }

        _current = null;
        var outcome = bus.Outcome;
        var problems = await _rows.EndScopeAsync(scope, outcome, bus.FirstFailure).ConfigureAwait(false);
        if (bus.Release(problems))
        {
            _corrections.Failed++;
            _corrections.Skipped -= outcome == TestOutcome.Skipped ? 1 : 0;
        }

        _corrections.Failed -= bus.SkippedCount;
        _corrections.Skipped += bus.SkippedCount;
    }

    public bool QueueMessage(IMessageSinkMessage message)
    {
        lock (_lock)
        {
            switch (message)
            {
                case ITestStarting starting:
                    OnStarting(starting);
                    break;
                case ITestFinished:
                    _rows.OnFinished();
                    break;
            }

            return (_current?.Bus ?? arguments.MessageBus).QueueMessage(message);
        }
    }

    // The message bus belongs to the framework.
    public void Dispose()
    {
    }

    private void OnStarting(ITestStarting starting)
    {
        if (_rows.Add())
        {
            try
            {
                Task.Run(() => ReplaceScopeAsync(starting)).GetAwaiter().GetResult();
            }
            catch
            {
                // xUnit fails the test with the exception, and does not run it.
                (_current?.Bus ?? arguments.MessageBus).QueueMessage(starting);
                throw;
            }
        }
    }

    private async Task ReplaceScopeAsync(ITestStarting starting)
    {
        await EndAsync().ConfigureAwait(false);
        CompleteArguments(await BeginAsync(starting.TestUniqueID, starting.TestDisplayName).ConfigureAwait(false));
    }
}
