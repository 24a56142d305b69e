using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using TUnit.Core.Enums;
using TUnit.Core.Exceptions;
using TUnit.Core.Extensions;
using TUnit.Core.Interfaces;

namespace Armadillo.Testing.TUnit;

/// <summary>
/// Runs each attempt at a test in a scope, which begins before the test class is created and ends after it is disposed. TUnit shares one
/// instance among the data rows of a test, so it has no state.
/// </summary>
internal sealed class ScopedClassConstructor
    : IClassConstructor, ITestRegisteredEventReceiver, ITestStartEventReceiver, ITestEndEventReceiver,
        ILastTestInClassEventReceiver, ILastTestInAssemblyEventReceiver
{
    /// <summary>Runs when TUnit registers the tests, and so before any hook of a class.</summary>
    static ScopedClassConstructor() => SetUpScope.DefaultFinder = static () =>
        ClassSetUpMethods.FindScope(ArmadilloTestsAttribute.Runs, IsClassSetUp);

    /// <summary>After all attributes and hooks of the user.</summary>
    public int Order => int.MaxValue;

    EventReceiverStage ITestStartEventReceiver.Stage => EventReceiverStage.Early;

    public ValueTask OnTestRegistered(TestRegisteredContext context)
    {
        context.SetTestExecutor(new ScopedTestExecutor(context.DiscoveredTest.TestExecutor));
        return ValueTask.CompletedTask;
    }

    public async Task<object> Create(Type type, ClassConstructorMetadata classConstructorMetadata)
    {
        if (TestContext.Current is not { } context)
        {
            return type.GetConstructor([])?.Invoke([])
                ?? throw new InvalidOperationException(
                    $"{type.Name} gets its constructor arguments when a test runs. Make the data sources of its tests static.");
        }

        var assemblyRun = ArmadilloTestsAttribute.Runs.Get(type.Assembly);
        var run = new TUnitRun(context);
        using (assemblyRun.Enter())
        {
            try
            {
                return await CreateInScopeAsync(assemblyRun, run, type, context.Metadata.TestDetails).ConfigureAwait(false);
            }
            catch (Exception e) when (TestSkippedException.Skips(e))
            {
                throw new SkipTestException(e.Message);
            }
        }
    }

    /// <summary>Makes the hooks of the test a part of it. TUnit calls them in another execution context than the constructor.</summary>
    public ValueTask OnTestStart(TestContext context)
    {
        if (TUnitRun.Find(context) is { Scope: { } scope })
        {
            using var entered = ArmadilloTestsAttribute.Runs.Get(context.Metadata.TestDetails.ClassType.Assembly).Enter();
            scope.Enter();
            context.AddAsyncLocalValues();
        }

        return ValueTask.CompletedTask;
    }

    public async ValueTask OnTestEnd(TestContext context)
    {
        if (TUnitRun.Find(context) is not { } run)
        {
            return;
        }

        run.SetCurrent(false);
        await DisposeInstanceAsync(run, context.Metadata.TestDetails).ConfigureAwait(false);
        var outcome = context.Execution.Result?.State switch
        {
            TestState.Passed => TestOutcome.Passed,
            TestState.Skipped => TestOutcome.Skipped,
            _ => TestOutcome.Failed,
        };
        TestProblems.ThrowIfAny(await run.Scope!.EndAsync(outcome, context.Execution.Result?.Exception).ConfigureAwait(false));
    }

    public ValueTask OnLastTestInClass(ClassHookContext context, TestContext testContext)
    {
        ArmadilloTestsAttribute.Runs.EndScope(context.ClassType);
        return ValueTask.CompletedTask;
    }

    public ValueTask OnLastTestInAssembly(AssemblyHookContext context, TestContext testContext) => ArmadilloTestsAttribute.Runs.StopAsync(context.Assembly);

    internal static bool IsClassSetUp(MethodInfo method) => method.GetCustomAttributesData().Any(attribute =>
        attribute.AttributeType == typeof(BeforeAttribute) && attribute.ConstructorArguments[0].Value is (int)HookType.Class);

    private static async Task<object> CreateInScopeAsync(AssemblyRun assemblyRun, TUnitRun run, Type type, TestDetails details)
    {
        if (assemblyRun.IsDebugging)
        {
            details.Timeout = TimeSpan.FromDays(1);
        }

        var requirements = details.MethodMetadata.GetReflectionInfo().GetCustomAttributes<RequirementAttribute>();

        // Data sources may also give fixtures to the method and to properties of the class.
        object?[] supplied =
            [.. details.TestClassArguments, .. details.TestMethodArguments, .. details.TestClassInjectedPropertyArguments.Values];
        run.Scope = await assemblyRun.BeginAsync(run, type, supplied, requirements).ConfigureAwait(false);
        run.Scope.Enter();
        try
        {
            var arguments = run.Scope.CompleteArguments(details.TestClassArguments);
            var instance = Activator.CreateInstance(type, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null)!;
            run.SetCurrent(true);
            return instance;
        }
        catch (Exception e)
        {
            // TUnit reports no end of a test whose class could not be created.
            TestProblems.ThrowIfAny([e, .. await run.Scope.EndAsync(TestOutcome.Failed, e).ConfigureAwait(false)]);
            throw;
        }
    }

    /// <summary>TUnit would do it after the end of the scope, when the servers belong to the next test.</summary>
    private static async Task DisposeInstanceAsync(TUnitRun run, TestDetails details)
    {
        var instance = details.ClassInstance;
        details.ClassInstance = new object();
        try
        {
            switch (instance)
            {
                case IAsyncDisposable disposable:
                    await disposable.DisposeAsync().ConfigureAwait(false);
                    break;
                case IDisposable disposable:
                    disposable.Dispose();
                    break;
            }
        }
        catch (Exception e)
        {
            // TUnit fails no test for it.
            run.WriteOutput($"{instance.GetType().Name} could not be disposed: {e}");
        }
    }
}

/// <summary>Runs the body of a test, and ends it after the crash of a server.</summary>
/// <param name="inner">The executor that the test has chosen; <see langword="null"/> when it has none.</param>
internal sealed class ScopedTestExecutor(ITestExecutor? inner) : ITestExecutor
{
    public async ValueTask ExecuteTest(TestContext context, Func<ValueTask> action)
    {
        using var cancellation = new CancellationTokenSource();
        if (context.Metadata.TestDetails.RetryLimit == 0)
        {
            // TUnit keeps the token for all attempts: after a crash, the next one would begin cancelled.
            context.Execution.AddLinkedCancellationToken(cancellation.Token);
        }

        using (ArmadilloTestsAttribute.Runs.Get(context.Metadata.TestDetails.ClassType.Assembly).Enter())
        {
            try
            {
                var scope = TUnitRun.Find(context)!.Scope!;
                scope.Enter();
                scope.CheckSetUp();
                var body = inner?.ExecuteTest(context, action) ?? action();
                await scope.WaitForBodyAsync(body.AsTask(), cancellation.Cancel).ConfigureAwait(false);
            }
            catch (Exception e) when (TestSkippedException.Skips(e))
            {
                throw new SkipTestException(e.Message);
            }
        }
    }
}
