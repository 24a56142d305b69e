using Armadillo.Testing.Adapters;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

namespace Armadillo.Testing.XunitV3.Framework;

/// <summary>
/// Reports the phases of collections and classes to their scopes. Only its messages show when xUnit creates and disposes their fixtures,
/// so they are received synchronously, and queued for the runner afterwards.
/// </summary>
internal sealed class SetUpSink : IMessageSink, IDisposable
{
    private const string SynchronousReporting = "xunit.execution.SynchronousMessageReporting";
    private const string AssemblyId = "assembly";

    private readonly IMessageSink _runner;

    /// <summary>Null when no class has a fixture with code of its own.</summary>
    private readonly SetUpTree? _scopes;

    /// <summary>Null when xUnit queues the messages, or the runner has asked for them synchronously.</summary>
    private readonly QueuedSink? _queue;

    /// <summary>Creates the sink, and changes the options if necessary. Code that the caller runs afterwards finds its scope.</summary>
    public SetUpSink(IMessageSink runner, AssemblyRun run, List<IXunitTestCase> testCases, ITestFrameworkExecutionOptions options)
    {
        _runner = runner;
        if (testCases.Count == 0 || CreateScopes(run, testCases, options) is not { HasCode: true } scopes)
        {
            return;
        }

        _scopes = scopes;
        _queue = options.GetValue<bool?>(SynchronousReporting) is true ? null : new QueuedSink(runner);
        options.SetValue<bool?>(SynchronousReporting, true);
        SetUpScope.Follow(() =>
            scopes.Find(TestContext.Current.TestClass?.UniqueID ?? TestContext.Current.TestCollection?.UniqueID ?? AssemblyId));
    }

    public bool OnMessage(IMessageSinkMessage message)
    {
        var goesOn = (_queue ?? _runner).OnMessage(message);
        switch (message)
        {
            case ITestCollectionStarting starting:
                _scopes?.Begin(starting.TestCollectionUniqueID);
                break;
            case ITestClassStarting { TestClassUniqueID: { } id }:
                _scopes?.Begin(id);
                break;
            case ITestMethodStarting starting:
                _scopes?.BeginMethod(starting.TestClassUniqueID);
                break;
            case ITestMethodFinished finished:
                _scopes?.EndMethod(finished.TestClassUniqueID);
                break;
            case ITestClassFinished finished:
                _scopes?.End(finished.TestClassUniqueID);
                break;
            case ITestCollectionFinished finished:
                _scopes?.End(finished.TestCollectionUniqueID);
                break;
        }

        return goesOn;
    }

    /// <summary>Waits until the runner has got all messages.</summary>
    public void Dispose() => _queue?.Dispose();

    private static SetUpTree CreateScopes(AssemblyRun run, List<IXunitTestCase> testCases, ITestFrameworkExecutionOptions options)
    {
        var assembly = testCases[0].TestCollection.TestAssembly;
        var scopes = new SetUpTree(run) { RunsMethodsInParallel = RunsMethodsInParallel(assembly, options) };
        scopes.Add(AssemblyId, parentId: null, new SetUpDescription("the assembly", typeof(object)) { IsWholeRun = true });
        foreach (var ofCollection in testCases.GroupBy(test => test.TestCollection.UniqueID))
        {
            var collection = ofCollection.First().TestCollection;
            var classes = ofCollection.GroupBy(test => test.TestClass.UniqueID).ToList();
            var description = new SetUpDescription(collection.TestCollectionDisplayName, collection.CollectionDefinition ?? typeof(object))
            {
                FixtureTypes = [.. collection.CollectionFixtureTypes],
                ChildCount = classes.Count,
            };
            scopes.Add(ofCollection.Key, AssemblyId, description);
            classes.ForEach(ofClass => scopes.Add(ofClass.Key, ofCollection.Key, Describe(ofClass)));
        }

        return scopes;
    }

    private static SetUpDescription Describe(IEnumerable<IXunitTestCase> ofClass)
    {
        var testClass = ofClass.First().TestClass;
        return new SetUpDescription(testClass.Class.Name, testClass.Class)
        {
            IsClass = true,
            FixtureTypes = [.. testClass.ClassFixtureTypes],
            ChildCount = ofClass.DistinctBy(test => test.TestMethod.UniqueID).Count(),
        };
    }

#if XUNIT4
    private static bool RunsMethodsInParallel(IXunitTestAssembly assembly, ITestFrameworkExecutionOptions options) =>
        (options.ParallelMode() ?? RegisteredEngineConfig.GetAssemblyParallelizationMode(assembly.Assembly)) == ParallelMode.All;
#else
    private static bool RunsMethodsInParallel(IXunitTestAssembly assembly, ITestFrameworkExecutionOptions options) => false;
#endif
}
