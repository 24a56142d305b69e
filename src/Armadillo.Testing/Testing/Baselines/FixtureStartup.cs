using System.Diagnostics;
using Armadillo.Testing.Hints;
using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.Baselines;

/// <summary>The policy of a fixture that has run its <c>BaselineApplication</c>, whose startup is therefore in the baseline.</summary>
internal sealed class FixtureStartup(TopologyBaseline baseline) : IStartupPolicy
{
    private ISharedApplications? _search;
    private long _testTimestamp;

    public bool ComparesData => true;

    public string? Remedy => null;

    public IStartupPolicy CopyFor(TopologyBaseline other) => new FixtureStartup(other);

    public Task SetOwnerAsync(StartupOwner? owner)
    {
        _search = owner?.Search;
        _testTimestamp = Stopwatch.GetTimestamp();
        return Task.CompletedTask;
    }

    /// <summary>Lets the reset treat the shared applications that the test has started like those that ran at the capture.</summary>
    public Task<Exception?> EndTestAsync(bool hasFailed)
    {
        foreach (var host in baseline.Topology.Activity.Hosts.Where(IsSharedAndNew))
        {
            foreach (var server in baseline.Servers)
            {
                server.AddHost(host);
            }
        }

        return Task.FromResult<Exception?>(null);
    }

    public Hint? Explain(HintEvidence evidence)
    {
        var hasFailedToStart = baseline.Topology.Activity.FindHostBuiltSince(_testTimestamp) is { HasStarted: false };
        return hasFailedToStart && evidence.HasDuplicateKey ? Hint.RepeatedSeed : null;
    }

    public void Dispose()
    {
    }

    private bool IsSharedAndNew(ApplicationHost host) =>
        _search is not null && host.BuildTimestamp > _testTimestamp && _search.FindsFromClass(host);
}
