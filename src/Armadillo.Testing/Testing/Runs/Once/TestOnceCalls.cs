using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Runs;

/// <summary>Serves the calls of <c>OnceAsync</c> in one test, as a set-up that borrows the servers of that test.</summary>
internal sealed class TestOnceCalls(AssemblyRun run, TestLeases leases, string name)
{
    private SetUp? _setUp;

    /// <inheritdoc cref="SetUpOnceCalls.IsWorking"/>
    public bool IsWorking => _setUp is { OnceCalls.IsWorking: true };

    public Task<object?> RunAsync(TopologyLease lease, OnceCall call)
    {
        if (lease.IsShared || lease.Resources.Count > 0)
        {
            throw OnceRefusals.IsolatedTest(call);
        }

        var setUp = LazyInitializer.EnsureInitialized(ref _setUp, CreateSetUp);
        foreach (var exclusive in leases.All.Where(other => !other.IsShared))
        {
            setUp.Servers.Holds.Borrow(exclusive.TestBed);
        }

        return setUp.OnceCalls.RunAsync(lease.TestBed, call);
    }

    /// <summary>Ends the set-up, before the servers are reset.</summary>
    public async Task EndAsync(Problems problems)
    {
        if (_setUp is null)
        {
            return;
        }

        if (_setUp.OnceCalls.FindUncalledWork() is { } uncalled)
        {
            problems.Add(uncalled);
        }

        await _setUp.Servers.EndAsync().ConfigureAwait(false);
        foreach (var lease in _setUp.Servers.Leases)
        {
            lease.Data.Remove(lease);
        }
    }

    private SetUp CreateSetUp() => new(name, leases.SetUp, run)
    {
        OnceCalls = { OnBaselineChangedAsync = testBed => leases.Find(testBed)!.Steps.FollowBaselineAsync() },
    };
}
