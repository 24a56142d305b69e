using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.Testing.Xunit.ScopedScenarios;

/// <summary>A custom test framework, which the library must keep. It logs that it runs.</summary>
public sealed class OwnFramework(IMessageSink messageSink) : XunitTestFramework(messageSink)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName)
    {
        DiagnosticMessageSink.OnMessage(new DiagnosticMessage("the user's own framework runs the tests"));
        return Environment.GetEnvironmentVariable("SCENARIO_PARALLEL") is null
            ? base.CreateExecutor(assemblyName)
            : new ParallelExecutor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);
    }

    /// <summary>The run settings cannot turn on what xunit.runner.json has turned off.</summary>
    private sealed class ParallelExecutor(AssemblyName assemblyName, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(assemblyName, sources, diagnostics)
    {
        protected override void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
        {
            executionOptions.SetValue<bool?>("xunit.execution.DisableParallelization", false);
            base.RunTestCases(testCases, executionMessageSink, executionOptions);
        }
    }
}
