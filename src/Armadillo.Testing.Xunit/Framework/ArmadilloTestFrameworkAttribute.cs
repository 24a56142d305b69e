using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Xunit.Framework;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.Testing;

/// <summary>
/// The assembly attribute that enables the adapter: <c>[assembly: ArmadilloTestFramework]</c>. Test classes may then ask for fixtures and
/// services in their constructors, and topologies are cleaned up after each test.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item><description>Each row of another library's theory, such as <c>[SkippableTheory]</c>, is a separate test. If that library reports
/// rows only after they have run, they cannot be reset in between, and all but the first fail.</description></item>
/// <item><description>xUnit v2 has no attachments, so the output contains the paths of crash reports.</description></item>
/// </list>
/// </remarks>
[AttributeUsage(AttributeTargets.Assembly)]
[TestFrameworkDiscoverer("Armadillo.Testing.FrameworkDiscoverer", "Armadillo.Testing.Xunit")]
public sealed class ArmadilloTestFrameworkAttribute : BeforeAfterTestAttribute, ITestFrameworkAttribute
{
    /// <summary>
    /// A custom test framework that discovers and runs the tests. Default: the one that another attribute of the assembly names, or else
    /// xUnit's.
    /// </summary>
    public Type? Inner { get; set; }

    /// <summary>A class with a public parameterless constructor that implements <see cref="IAssemblyServices"/>. Default: none.</summary>
    public Type? Services { get; set; }

    /// <summary>Counts the attempts of a test. A runner that retries withholds its messages, but still calls this.</summary>
    /// <param name="methodUnderTest">The method of the test.</param>
    public override void Before(MethodInfo methodUnderTest) => AnnouncedRows.BeginAttempt();

    /// <summary>Notes that an attempt has ended.</summary>
    /// <param name="methodUnderTest">The test method.</param>
    public override void After(MethodInfo methodUnderTest) => AnnouncedRows.EndAttempt();
}

/// <summary>Returns the test framework for the assembly attribute. xUnit creates it by name.</summary>
internal sealed class FrameworkDiscoverer : ITestFrameworkTypeDiscoverer
{
    public Type GetTestFrameworkType(IAttributeInfo attribute) => typeof(ScopingFramework);
}

/// <summary>Runs test cases through another executor, each in its scope, all of them in one <see cref="AssemblyRun"/>.</summary>
internal sealed class ScopingExecutor(
    ITestFrameworkExecutor inner, Assembly assembly, IMessageSink diagnostics, Func<IAssemblyInfo, ITestFrameworkDiscoverer> getDiscoverer) : ITestFrameworkExecutor
{
    /// <inheritdoc cref="ScopedTestCase.SetUpProblem"/>
    public string? SetUpProblem { get; init; }

    public ITestCase Deserialize(string value) => inner.Deserialize(value);

    public void RunAll(IMessageSink executionMessageSink, ITestFrameworkDiscoveryOptions discoveryOptions, ITestFrameworkExecutionOptions executionOptions)
    {
        using var discoverer = getDiscoverer(Reflector.Wrap(assembly));
        using var discovered = new DiscoveredTestCases();
        discoverer.Find(includeSourceInformation: false, discovered, discoveryOptions);
        RunTests(discovered.Wait(), executionMessageSink, executionOptions);
    }

    public void RunTests(IEnumerable<ITestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
    {
        var run = new AssemblyRun(
            line => diagnostics.OnMessage(new DiagnosticMessage(line)),
            assembly.GetCustomAttribute<ArmadilloTestFrameworkAttribute>()?.Services,
            // For fixtures that ask for it in their constructor.
            services => services.AddSingleton(diagnostics))
        {
            TestAssembly = assembly,
        };
        var scopedTestCases = testCases
            .Select(test => test is IXunitTestCase xunit ? new ScopedTestCase(xunit, run) { SetUpProblem = SetUpProblem } : test)
            .ToList();
        // RunTests returns at the first await; tests that continue later still belong to this run.
        using (run.Enter())
        {
            run.Prewarm(scopedTestCases.OfType<ScopedTestCase>().Where(c => c.SkipReason is null && c.FindMissingTool() is null)
                .Select(c => c.TestMethod.TestClass.Class.ToRuntimeType()).OfType<Type>());
            var sink = SetUpSink.Wrap(new AssemblyFinishedSink(executionMessageSink, run), run, scopedTestCases, executionOptions);
            inner.RunTests(scopedTestCases, sink, executionOptions);
        }
    }

    public void Dispose() => inner.Dispose();
}

/// <summary>Collects the test cases that a discoverer reports.</summary>
internal sealed class DiscoveredTestCases : IMessageSink, IDisposable
{
    private readonly List<ITestCase> _testCases = [];
    private readonly ManualResetEventSlim _complete = new();

    public bool OnMessage(IMessageSinkMessage message)
    {
        switch (message)
        {
            case ITestCaseDiscoveryMessage discovered:
                _testCases.Add(discovered.TestCase);
                break;
            case IDiscoveryCompleteMessage:
                _complete.Set();
                break;
        }

        return true;
    }

    public IReadOnlyList<ITestCase> Wait()
    {
        _complete.Wait();
        return _testCases;
    }

    public void Dispose() => _complete.Dispose();
}

/// <summary>Ends the run before xUnit reports the end of the assembly, so that errors of the teardown are errors of the assembly.</summary>
internal sealed class AssemblyFinishedSink(IMessageSink inner, AssemblyRun run) : IMessageSink
{
    public bool OnMessage(IMessageSinkMessage message)
    {
        if (message is ITestAssemblyFinished finished)
        {
            try
            {
                // xUnit v2 has no asynchronous hook for this, and no test is running any more.
                Task.Run(() => run.DisposeAsync().AsTask()).GetAwaiter().GetResult();
            }
            catch (SweepException e)
            {
                // Runners fail each test for a cleanup failure, and only the run for an error.
                // Version 4 of the VSTest adapter shows only its type by default, on one line. That gets the summary and the page's path.
                var lines = e.Message.Split('\n');
                var summary = lines.Length > 1 ? $"{lines[0]} {lines[^1]}" : lines[0];
                inner.OnMessage(new ErrorMessage([], exceptionTypes: [summary], messages: [e.Message], stackTraces: [null], [-1]));
            }
            catch (Exception e)
            {
                inner.OnMessage(new TestAssemblyCleanupFailure(finished.TestCases, finished.TestAssembly, e));
            }
        }

        return inner.OnMessage(message);
    }
}
