using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Fails the test for leaks: servers that use more than the options allow, compared with the begin of the test, or with the first test of its class. The
/// end of a class is not awaited, because then no test could fail, and the one that exceeds the limit would not be known.
/// </summary>
internal sealed class UsageGrowth(TestBed testBed, Topology topology, LeasedTest test, bool isShared) : TestStep
{
    /// <summary>Servers close connections and free memory a moment after a test.</summary>
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SettleInterval = TimeSpan.FromMilliseconds(50);

    private IReadOnlyList<UsageLimit> _testLimits = [];
    private IReadOnlyList<UsageLimit> _classLimits = [];
    private Dictionary<ProcessIdentity, ProcessUsage> _usageBefore = [];

    private TestIdentity Test => test.Run.Test;

    public override Task BeginAsync()
    {
        // Connections of other tests come and go.
        _testLimits = isShared ? [] : UsageLimit.ForTest(testBed.Options);
        _classLimits = Test.ClassName is null ? [] : UsageLimit.ForClass(testBed.Options);
        _usageBefore = _testLimits.Count + _classLimits.Count == 0
            ? []
            : MeasureServers().ToDictionary(server => server.Process, server => server.Usage);
        return Task.CompletedTask;
    }

    /// <summary>Adds one exception for each limit that a server exceeds and goes on to exceed.</summary>
    public override async Task EndAsync(TestEnd end)
    {
        if (_usageBefore.Count == 0)
        {
            return;
        }

        var time = topology.Parts.Services.Time;
        var deadline = Deadline.After(SettleTimeout, time);
        while (true)
        {
            var wasAlone = testBed.HasOneUser;
            var servers = MeasureServers();
            var isComparable = wasAlone && testBed.HasOneUser;
            List<Exception> problems = [.. FindSinceTestBegan(servers), .. isComparable ? FindSinceFirstTest(servers) : []];
            if (problems.Count == 0 || deadline.HasPassed)
            {
                if (isComparable)
                {
                    SetBaselines(servers, replace: problems.Count > 0);
                }

                problems.ForEach(end.Problems.Add);
                return;
            }

            await Task.Delay(SettleInterval, time).ConfigureAwait(false);
        }
    }

    /// <summary>Compares only processes that ran before and after the test; a new process starts with little.</summary>
    private IEnumerable<Exception> FindSinceTestBegan(List<(string Name, ProcessIdentity Process, ProcessUsage Usage)> servers) =>
        from server in servers
        where _usageBefore.ContainsKey(server.Process)
        from limit in _testLimits
        let before = limit.Read(_usageBefore[server.Process])
        let after = limit.Read(server.Usage)
        where after - before > limit.Max
        select limit.Option == nameof(TestOptions.MaxNewDescriptors)
            ? new DescriptorLeakException(server.Name, (int)before.Value, (int)after.Value)
            : (Exception)new ResourceGrowthException(
                server.Name, $"{limit.Describe(before.Value)} before the test", $"{limit.Describe(after.Value)} after it", limit.Option);

    private IEnumerable<Exception> FindSinceFirstTest(List<(string Name, ProcessIdentity Process, ProcessUsage Usage)> servers) =>
        from server in servers
        let baseline = testBed.UsageBaselines.Find(Test.ClassName, server.Process)
        where baseline is not null
        from limit in _classLimits
        let before = limit.Read(baseline.Usage)
        let after = limit.Read(server.Usage)
        where after - before > limit.Max
        select new ResourceGrowthException(
            server.Name, $"{limit.Describe(before.Value)} after {baseline.Test}", $"{limit.Describe(after.Value)} now", limit.Option);

    /// <summary>Remembers what servers use after their first whole test of the class.</summary>
    /// <param name="servers">What they use.</param>
    /// <param name="replace">Whether to begin anew, so that a leak fails one test and not all that follow.</param>
    private void SetBaselines(List<(string Name, ProcessIdentity Process, ProcessUsage Usage)> servers, bool replace)
    {
        foreach (var (_, process, usage) in servers.Where(server => _classLimits.Count > 0 && _usageBefore.ContainsKey(server.Process)))
        {
            testBed.UsageBaselines.Set(Test.ClassName!, process, new UsageBaseline(Test.DisplayName, usage), replace);
        }
    }

    private List<(string Name, ProcessIdentity Process, ProcessUsage Usage)> MeasureServers()
    {
        var withSockets = _testLimits.Concat(_classLimits).Any(limit => limit.Option.Contains("Sockets", StringComparison.Ordinal));
        return [.. ServerUsageReport.Measure(testBed.Topology, withSockets)];
    }
}
