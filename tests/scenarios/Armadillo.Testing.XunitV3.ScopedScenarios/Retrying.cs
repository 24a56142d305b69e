using System.ComponentModel;
using System.Runtime.CompilerServices;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Scenarios;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

namespace Armadillo.Testing.XunitV3.ScopedScenarios;

public sealed class RetryingServer : ScenarioServer;

/// <summary>Self-executing test cases, as other libraries add them.</summary>
public sealed class Retrying(RetryingServer server, IFailurePoints failurePoints)
{
    private static int _attempts;

    [RetryFact]
    public async Task A_passes_at_the_second_attempt()
    {
        await server.Server.GetAsync("/_api/version");
        Check.True(++_attempts == 2, "on purpose");
    }

    [RetryFact]
    public async Task B_leaves_a_failure_point_set_over_http() =>
        await server.Server.SendAsync(HttpMethod.Put, "/_admin/debug/failat/RocksDBCollection::removeFail1Always");

    [RetryFact]
    public async Task C_sees_no_failure_point() => Check.Empty(await failurePoints.ListAsync(server.Server));

    [RetryFact]
    [RequiresTool("a-tool-that-nobody-has")]
    public void D_needs_a_tool() => Check.True(false);

    [RetryFact]
    public void E_skips_itself() => throw new TestSkippedException("not today");
}

[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer(typeof(RetryFactDiscoverer))]
public sealed class RetryFactAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
    : FactAttribute(sourceFilePath, sourceLineNumber);

public sealed class RetryFactDiscoverer : IXunitTestCaseDiscoverer
{
    public ValueTask<IReadOnlyCollection<IXunitTestCase>> Discover(ITestFrameworkDiscoveryOptions discoveryOptions, IXunitTestMethod testMethod, IFactAttribute factAttribute)
    {
        var details = TestIntrospectionHelper.GetTestCaseDetails(discoveryOptions, testMethod, factAttribute);
        return new([new RetryTestCase(details.ResolvedTestMethod, details.TestCaseDisplayName, details.UniqueID, details.Explicit)]);
    }
}

/// <summary>Runs its test until it passes, twice at most, and reports only the last result.</summary>
public sealed class RetryTestCase : XunitTestCase, ISelfExecutingXunitTestCase
{
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Obsolete("For the deserializer.")]
    public RetryTestCase()
    {
    }

    public RetryTestCase(IXunitTestMethod testMethod, string displayName, string uniqueID, bool isExplicit)
        : base(testMethod, displayName, uniqueID, isExplicit)
    {
    }

    public async ValueTask<RunSummary> Run(
        ExplicitOption explicitOption, IMessageBus messageBus, object?[] constructorArguments, ExceptionAggregator aggregator, CancellationTokenSource cancellationTokenSource
#if XUNIT4
        , ParallelMode parallelMode, ExecutionScheduler scheduler, FixtureMappingManager methodFixtureMappings
#endif
        )
    {
        while (true)
        {
            using var buffer = new BufferingMessageBus(messageBus);
            var tests = await CreateTests();
            var summary = await XunitTestCaseRunner.Instance.Run(
                this, tests, buffer, aggregator.Clone(), cancellationTokenSource,
#if XUNIT4
                parallelMode, scheduler, TestCaseDisplayName, SkipReason, explicitOption, constructorArguments, methodFixtureMappings);
#else
                TestCaseDisplayName, SkipReason, explicitOption, constructorArguments);
#endif
            if (summary.Failed == 0 || !buffer.TryMarkAsRetried())
            {
                buffer.Flush();
                return summary;
            }
        }
    }

    private sealed class BufferingMessageBus(IMessageBus inner) : IMessageBus
    {
        private static readonly HashSet<string> _tried = [];
        private readonly List<IMessageSinkMessage> _messages = [];

        public bool QueueMessage(IMessageSinkMessage message)
        {
            _messages.Add(message);
            return true;
        }

        public bool TryMarkAsRetried() => _tried.Add(_messages.OfType<ITestCaseMessage>().First().TestCaseUniqueID);

        public void Flush() => _messages.ForEach(m => inner.QueueMessage(m));

        public void Dispose()
        {
        }
    }
}
