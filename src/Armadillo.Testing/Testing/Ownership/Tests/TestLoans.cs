using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.TestLifetime;

namespace Armadillo.Testing.Ownership;

/// <summary>Lends the servers of a running test to a set-up: that of its class, or its own calls of <c>OnceAsync</c>.</summary>
internal sealed class TestLoans(AssemblyRun run, TestLeases leases, string name)
{
    private SetUp? _own;

    private IEnumerable<TopologyLease> Exclusive => leases.All.Where(lease => !lease.IsShared);

    public void LendTo(SetUp setUp)
    {
        foreach (var lease in Exclusive)
        {
            setUp.Servers.Holds.Borrow(lease.TestBed);
        }
    }

    /// <summary>Ends the loan to a set-up that has ended. The test goes on from what that has saved.</summary>
    public async Task TakeBackAsync(SetUp setUp)
    {
        foreach (var lease in Exclusive)
        {
            if (setUp.Servers.Holds.TryGiveBack(lease.TestBed))
            {
                await lease.FollowBaselineAsync().ConfigureAwait(false);
            }
        }
    }

    public Task<object?> RunOnceAsync(TopologyLease lease, OnceCall call)
    {
        if (lease.IsShared || lease.Resources.Count > 0)
        {
            throw OnceRefusals.IsolatedTest(call);
        }

        var setUp = LazyInitializer.EnsureInitialized(ref _own, CreateOwnSetUp);
        LendTo(setUp);
        return setUp.OnceCalls.RunAsync(lease.TestBed, call);
    }

    /// <summary>Ends all loans, before the servers are reset.</summary>
    public async Task EndAsync(Problems problems)
    {
        foreach (var lease in Exclusive)
        {
            // The set-up of the class still has them if it has failed.
            if (leases.SetUp is { } ofClass && ofClass.Servers.Holds.TryGiveBack(lease.TestBed))
            {
                ofClass.Servers.Find(lease.TestBed)?.Abandon();
            }
        }

        if ((_own?.OnceCalls.FindUncalledWork() ?? leases.SetUp?.OnceCalls.FindUncalledWork()) is { } uncalled)
        {
            problems.Add(uncalled);
        }

        if (_own is null)
        {
            return;
        }

        await _own.Servers.EndAsync().ConfigureAwait(false);
        foreach (var lease in _own.Servers.Leases)
        {
            lease.Data.Remove(lease);
        }
    }

    private SetUp CreateOwnSetUp() => new(name, leases.SetUp, run)
    {
        OnceCalls = { OnBaselineChangedAsync = testBed => leases.Find(testBed)!.FollowBaselineAsync() },
    };
}
