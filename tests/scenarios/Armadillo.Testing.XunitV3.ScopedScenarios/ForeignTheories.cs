using System.Runtime.CompilerServices;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

namespace Armadillo.Testing.XunitV3.ScopedScenarios;

public sealed class ForeignTheoryServer : ScenarioServer;

/// <summary>Theories of another library, which runs all their rows in one test case.</summary>
public sealed class ForeignTheories(ForeignTheoryServer fixture, IFailurePoints failurePoints, ITestRun run, ITestOutputHelper output)
    : IClassFixture<ForeignTheoryServer>
{
    private static readonly HashSet<ITestRun> _runs = [];

    [ForeignTheory]
    [InlineData("one")]
    [InlineData("two")]
    [InlineData("three")]
    public async Task Announced(string name)
    {
        output.WriteLine($"row {name}");
        Check.True(_runs.Add(run), "each row has its own constructor arguments");
        Check.True(Kits.ResourceOwner.Current?.Test == run.Test.DisplayName, "the code of a row belongs to its test");
        Check.Empty(await failurePoints.ListAsync(fixture.Server));
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
    }

    [ForeignTheory]
    [InlineData("/_api/version")]
    [InlineData("/_api/version?details=true")]
    public async Task Buffered(string path) => await fixture.Server.GetAsync(path);
}

[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer(typeof(ForeignTheoryDiscoverer))]
public sealed class ForeignTheoryAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
    : TheoryAttribute(sourceFilePath, sourceLineNumber);

public sealed class ForeignTheoryDiscoverer : IXunitTestCaseDiscoverer
{
    public ValueTask<IReadOnlyCollection<IXunitTestCase>> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, IXunitTestMethod testMethod, IFactAttribute factAttribute)
    {
        var details = TestIntrospectionHelper.GetTestCaseDetails(discoveryOptions, testMethod, factAttribute);
        return new([new ForeignTheoryTestCase(details.ResolvedTestMethod, details.TestCaseDisplayName, details.UniqueID)]);
    }
}

/// <summary>Reports the rows of the method <c>Buffered</c> only when all have run.</summary>
public sealed class ForeignTheoryTestCase : XunitDelayEnumeratedTheoryTestCase, ISelfExecutingXunitTestCase
{
    [Obsolete("For the deserializer.")]
    public ForeignTheoryTestCase()
    {
    }

    public ForeignTheoryTestCase(IXunitTestMethod testMethod, string displayName, string uniqueID)
        : base(testMethod, displayName, uniqueID, @explicit: false, skipTestWithoutData: false)
    {
    }

    public async ValueTask<RunSummary> Run(
        ExplicitOption explicitOption, IMessageBus messageBus, object?[] constructorArguments, ExceptionAggregator aggregator,
#if XUNIT4
        CancellationTokenSource cancellationTokenSource, ParallelMode parallelMode, ExecutionScheduler scheduler,
        FixtureMappingManager methodFixtureMappings)
#else
        CancellationTokenSource cancellationTokenSource)
#endif
    {
        using var buffer = new Buffer();
        var bus = TestMethodName == nameof(ForeignTheories.Buffered) ? buffer : messageBus;
        var summary = await XunitTestCaseRunner.Instance.Run(
            this, await CreateTests(), bus, aggregator, cancellationTokenSource,
#if XUNIT4
            parallelMode, scheduler, TestCaseDisplayName, SkipReason, explicitOption, constructorArguments, methodFixtureMappings);
#else
            TestCaseDisplayName, SkipReason, explicitOption, constructorArguments);
#endif
        buffer.Messages.ForEach(message => messageBus.QueueMessage(message));
        return summary;
    }

    private sealed class Buffer : IMessageBus
    {
        public List<IMessageSinkMessage> Messages { get; } = [];

        public bool QueueMessage(IMessageSinkMessage message)
        {
            Messages.Add(message);
            return true;
        }

        public void Dispose()
        {
        }
    }
}
