using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.XunitV3.Framework;
using Microsoft.Extensions.DependencyInjection;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

namespace Armadillo.Testing;

#if !XUNIT4
/// <summary>
/// The assembly attribute that enables the adapter: <c>[assembly: ArmadilloTestFramework]</c>. Test classes may then ask for fixtures and
/// services in their constructors, and topologies are cleaned up after each test.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item><description>Both <c>dotnet test</c> and Microsoft.Testing.Platform executables are supported.</description></item>
/// <item><description>Test case orderers receive wrapped test cases, so use <c>IXunitTestCase</c> rather than
/// <c>XunitTestCase</c>.</description></item>
/// <item><description>A self-executing test case from another library, such as one that retries, counts as one test for all its attempts.
/// Its rows are separate tests.</description></item>
/// </list>
/// </remarks>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class ArmadilloTestFrameworkAttribute : Attribute, ITestFrameworkAttribute, IBeforeAfterTestAttribute
{
    /// <summary>
    /// A custom test framework, with a public parameterless constructor, that discovers and runs the tests. Default: the one that another
    /// attribute of the assembly names, or else xUnit's.
    /// </summary>
    public Type? Inner { get; set; }

    /// <summary>A class with a public parameterless constructor that implements <see cref="IAssemblyServices"/>. Default: none.</summary>
    public Type? Services { get; set; }

    /// <summary>Counts the attempts of a test. A runner that retries withholds its messages, but still calls this.</summary>
    void IBeforeAfterTestAttribute.Before(MethodInfo methodUnderTest, IXunitTest test) => AnnouncedRows.BeginAttempt();

    void IBeforeAfterTestAttribute.After(MethodInfo methodUnderTest, IXunitTest test) => AnnouncedRows.EndAttempt();

    Type ITestFrameworkAttribute.FrameworkType
    {
        get
        {
            // In xUnit v3, the test assembly is the executable.
            var inner = Inner ?? OtherFrameworks.Find(Assembly.GetEntryAssembly()).FirstOrDefault() ?? typeof(XunitTestFramework);
            var scoping = typeof(XunitTestFramework).Assembly.GetName().Version!.Major < 4 ? typeof(ScopingFramework<>) : LoadForXunit4();
            return scoping.MakeGenericType(inner);
        }
    }

    private static Type LoadForXunit4()
    {
        var adapterAssembly = typeof(ArmadilloTestFrameworkAttribute).Assembly;
        using var content = adapterAssembly.GetManifestResourceStream("xunit4.dll")!;
        var assembly = System.Runtime.Loader.AssemblyLoadContext.GetLoadContext(adapterAssembly)!.LoadFromStream(content);
        return assembly.GetType(typeof(ScopingFramework<>).FullName!, throwOnError: true)!;
    }
}
#endif

/// <summary>A test framework that runs the test cases of another one in scopes. Created by xUnit.</summary>
internal sealed class ScopingFramework<TInner> : ITestFramework, IAsyncDisposable
    where TInner : ITestFramework, new()
{
    private readonly TInner _inner = new();

    public string TestFrameworkDisplayName => _inner.TestFrameworkDisplayName;

    public void SetTestPipelineStartup(ITestPipelineStartup pipelineStartup) => _inner.SetTestPipelineStartup(pipelineStartup);

    public ITestFrameworkDiscoverer GetDiscoverer(Assembly assembly) => _inner.GetDiscoverer(assembly);

    public ITestFrameworkExecutor GetExecutor(Assembly assembly)
    {
        OtherFrameworks.ThrowIfDisplaced(assembly, typeof(TInner));
        return new ScopingExecutor(_inner.GetExecutor(assembly), assembly);
    }

    public async ValueTask DisposeAsync()
    {
        switch (_inner)
        {
            case IAsyncDisposable disposable:
                await disposable.DisposeAsync().ConfigureAwait(false);
                break;
            case IDisposable disposable:
                disposable.Dispose();
                break;
        }
    }
}

/// <summary>Runs test cases through another executor, each in its scope, all of them in one <see cref="AssemblyRun"/>.</summary>
internal sealed class ScopingExecutor(ITestFrameworkExecutor inner, Assembly assembly) : ITestFrameworkExecutor
{
    public async ValueTask RunTestCases(
        IReadOnlyCollection<ITestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions, CancellationToken? cancellationToken = null)
    {
        ThrowIfTestCasesUnsupported();
        var context = TestContext.Current;
        var run = new AssemblyRun(
            context.SendDiagnosticMessage,
            FindServicesType(),
            // For fixtures that ask for it in their constructor.
            static services => services.AddSingleton<ITestContextAccessor>(TestContextAccessor.Instance))
        {
            TestAssembly = assembly,
        };
        var assemblyFinishedSink = new AssemblyFinishedSink(executionMessageSink);
        var scopedTestCases = testCases.Select(testCase => testCase is IXunitTestCase xunit ? ScopedTestCase.Wrap(xunit, run) : testCase).ToList();
        using (run.Enter())
        {
            try
            {
                var explicitOption = executionOptions.ExplicitOptionOrDefault();
                run.Prewarm(testCases.OfType<IXunitTestCase>()
                    .Where(c => explicitOption.Selects(c) && AssemblyRun.FindMissingTool(c.TestClass.Class, c.TestMethod.Method) is null)
                    .Select(c => c.TestClass.Class).Distinct());
                using var sink = new SetUpSink(assemblyFinishedSink, run, [.. testCases.OfType<IXunitTestCase>()], executionOptions);
                await inner.RunTestCases(scopedTestCases, sink, executionOptions, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                await assemblyFinishedSink.EndRunAsync(run).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Reads the property Services of the assembly attribute, whose type the build for xUnit 4 does not know.</summary>
    private Type? FindServicesType() => assembly.GetCustomAttributesData()
        .Where(attribute => attribute.AttributeType.Name == "ArmadilloTestFrameworkAttribute")
        .SelectMany(attribute => attribute.NamedArguments)
        .FirstOrDefault(argument => argument.MemberName == "Services").TypedValue.Value as Type;

    /// <summary>xUnit's base class for executors casts test cases to its type argument, which a proxy may not match.</summary>
    private void ThrowIfTestCasesUnsupported()
    {
        for (var type = inner.GetType(); type is not null; type = type.BaseType)
        {
            if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(TestFrameworkExecutor<>) && !type.GenericTypeArguments[0].IsAssignableFrom(typeof(ISelfExecutingXunitTestCase)))
            {
                throw new NotSupportedException(
                    $"{inner.GetType().Name} runs only test cases of the type {type.GenericTypeArguments[0].Name}; [assembly: ArmadilloTestFramework] needs an executor that takes any {nameof(IXunitTestCase)}.");
            }
        }
    }
}

/// <summary>Defers xUnit's message that the assembly has finished until its run has ended, so that errors of the teardown are errors of the assembly.</summary>
internal sealed class AssemblyFinishedSink(IMessageSink inner) : IMessageSink
{
    private ITestAssemblyFinished? _finished;

    public bool OnMessage(IMessageSinkMessage message)
    {
        if (message is ITestAssemblyFinished finished)
        {
            _finished = finished;
            return true;
        }

        return inner.OnMessage(message);
    }

    public async ValueTask EndRunAsync(AssemblyRun run)
    {
        try
        {
            await run.DisposeAsync().ConfigureAwait(false);
        }
        catch (SweepException e) when (_finished is not null)
        {
            // Runners fail each test for a cleanup failure, and only the run for an error.
            // Version 4 of the VSTest adapter shows only its type by default, on one line. That gets the summary and the page's path.
            var lines = e.Message.Split('\n');
            inner.OnMessage(new ErrorMessage
            {
#if XUNIT4
                AssemblyUniqueID = _finished.AssemblyUniqueID,
#endif
                ExceptionTypes = [lines.Length > 1 ? $"{lines[0]} {lines[^1]}" : lines[0]],
                Messages = [e.Message],
                StackTraces = [null],
                ExceptionParentIndices = [-1],
            });
            ProcessExitCode.FailOnTestingPlatform();
        }
        catch (Exception e) when (_finished is not null)
        {
            inner.OnMessage(TestAssemblyCleanupFailure.FromException(e, _finished.AssemblyUniqueID));
        }

        if (_finished is not null)
        {
            inner.OnMessage(_finished);
        }
    }
}
