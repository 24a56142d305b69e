using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;
using Xunit;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.Testing.Xunit.ScopedScenarios;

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

    [ForeignTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task PartlyReset(bool resets) => await (resets ? fixture.ResetAsync() : Task.CompletedTask);

    [ForeignTheory]
    [InlineData("/_api/version")]
    [InlineData("/_api/version?details=true")]
    public async Task Reset(string path)
    {
        await fixture.ResetAsync();
        await fixture.Server.GetAsync(path);
    }

    [ForeignTheory]
    [InlineData("/_api/version")]
    public async Task UnseenWithoutReset(string path) => await fixture.Server.GetAsync(path);

    [ForeignTheory]
    [InlineData("/_api/version")]
    public Task UnseenAfterReset(string path) => Reset(path);
}

[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer("Armadillo.Testing.Xunit.ScopedScenarios.ForeignTheoryDiscoverer", "Armadillo.Testing.Xunit.ScopedScenarios")]
public sealed class ForeignTheoryAttribute : TheoryAttribute;

public sealed class ForeignTheoryDiscoverer(IMessageSink diagnostics) : IXunitTestCaseDiscoverer
{
    public IEnumerable<IXunitTestCase> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute) =>
        [new ForeignTheoryTestCase(diagnostics, testMethod)];
}

/// <summary>Except for the method <c>Announced</c>, reports the rows only when all have run, and without their durations.</summary>
public sealed class ForeignTheoryTestCase : XunitTheoryTestCase
{
    [Obsolete("For the deserializer.")]
    public ForeignTheoryTestCase()
    {
    }

    public ForeignTheoryTestCase(IMessageSink diagnostics, ITestMethod testMethod)
        : base(diagnostics, TestMethodDisplay.ClassAndMethod, TestMethodDisplayOptions.None, testMethod)
    {
    }

    public override async Task<RunSummary> RunAsync(
        IMessageSink diagnosticMessageSink,
        IMessageBus messageBus,
        object[] constructorArguments,
        ExceptionAggregator aggregator,
        CancellationTokenSource cancellationTokenSource)
    {
        using var buffer = new Buffer();
        var bus = Method.Name == nameof(ForeignTheories.Announced) ? messageBus : buffer;
        var summary = Method.Name.StartsWith("Unseen", StringComparison.Ordinal)
            ? await RunWithoutAttributesAsync(bus, constructorArguments, aggregator, cancellationTokenSource)
            : await base.RunAsync(diagnosticMessageSink, bus, constructorArguments, aggregator, cancellationTokenSource);
        buffer.Messages.ForEach(message => messageBus.QueueMessage(message));
        return summary;
    }

    private async Task<RunSummary> RunWithoutAttributesAsync(
        IMessageBus bus, object[] constructorArguments, ExceptionAggregator aggregator, CancellationTokenSource cancellation)
    {
        var summary = new RunSummary();
        foreach (var path in new[] { "/_api/version", "/_api/version?details=true" })
        {
            var runner = new XunitTestRunner(
                new XunitTest(this, $"{DisplayName}(path: {path})"), bus, typeof(ForeignTheories), constructorArguments,
                Method.ToRuntimeMethod(), [path], skipReason: null, beforeAfterAttributes: [], aggregator, cancellation);
            summary.Aggregate(await runner.RunAsync());
        }

        return summary;
    }

    private sealed class Buffer : IMessageBus
    {
        public List<IMessageSinkMessage> Messages { get; } = [];

        public bool QueueMessage(IMessageSinkMessage message)
        {
            Messages.Add(message is ITestPassed passed ? new TestPassed(passed.Test, executionTime: 0, passed.Output) : message);
            return true;
        }

        public void Dispose()
        {
        }
    }
}
