using System.Data.Common;
using System.Diagnostics;
using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.Baselines;

/// <summary>The policy of a fixture that has run its <c>BaselineApplication</c>, whose startup is therefore in the baseline.</summary>
internal sealed class FixtureStartup(TopologyBaseline baseline) : IStartupPolicy
{
    /// <summary>The class of SQLSTATE for a violated constraint, in the SQL standard.</summary>
    private const string ConstraintViolation = "23";

    private ISharedApplications? _search;
    private long _testTimestamp;

    public bool ComparesData => true;

    public string? Remedy => null;

    /// <summary>The background services that had not finished when the application was stopped.</summary>
    public IReadOnlyList<string> UnfinishedServices { get; set; } = [];

    public IStartupPolicy CopyFor(TopologyBaseline other) => new FixtureStartup(other) { UnfinishedServices = UnfinishedServices };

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

    public IEnumerable<string> ExplainFailure(IEnumerable<Exception> exceptions)
    {
        if (UnfinishedServices.Count > 0)
        {
            yield return StartupAdvice.DescribeUnfinished(UnfinishedServices);
        }

        var hasStartedApplication = baseline.Topology.Activity.FindHostBuiltSince(_testTimestamp) is not null;
        if (hasStartedApplication && exceptions.Any(IsConstraintViolation))
        {
            yield return StartupAdvice.RepeatedSeed;
        }
    }

    public void Dispose()
    {
    }

    private static bool IsConstraintViolation(Exception exception) =>
        exception is DbException { SqlState: { } state } && state.StartsWith(ConstraintViolation, StringComparison.Ordinal);

    private bool IsSharedAndNew(ApplicationHost host) =>
        _search is not null && host.BuildTimestamp > _testTimestamp && _search.FindsFromClass(host);
}
