using Armadillo.Testing.Baselines;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Notices that the work of <c>OnceAsync</c> writes to the servers of another fixture, whose state is not saved with it.</summary>
/// <param name="owner">The set-up that runs the work.</param>
/// <param name="own">The servers whose state is saved.</param>
internal sealed class OtherServersWatch(SetUp owner, TestBed own)
{
    private readonly Dictionary<TestBed, ChangeWatch> _watches = [];

    private IEnumerable<SetUpLease> Leases => owner.Servers.OpenLeases.Where(lease => lease.TestBed != own && lease.IsWatching);

    public async Task BeginAsync()
    {
        var borrowed = owner.Run.Fixtures.Select(fixture => fixture.TestBed).OfType<TestBed>().Where(owner.Servers.Holds.IsBorrowed);
        foreach (var testBed in Leases.Select(lease => lease.TestBed).Union(borrowed).Where(other => other != own && !other.SharesData))
        {
            var baseline = SetUpData.Of(testBed).Store.GetActive(testBed.Topology);
            _watches[testBed] = await ChangeWatch.BeginFromPresentAsync(baseline, CancellationToken.None).ConfigureAwait(false);
        }
    }

    public async Task ThrowIfChangedAsync(OnceCall call)
    {
        // The work itself may have been the first to ask for some servers.
        foreach (var lease in Leases)
        {
            if (_watches.TryAdd(lease.TestBed, lease.Watch!) && lease.HasProvenWrites)
            {
                throw OnceRefusals.WroteElsewhere(call, lease.TestBed.FixtureName);
            }
        }

        foreach (var (testBed, watch) in _watches)
        {
            if ((await watch.FindChangesAsync(CancellationToken.None).ConfigureAwait(false)).Exists(change => change.IsProven))
            {
                throw OnceRefusals.WroteElsewhere(call, testBed.FixtureName);
            }
        }
    }
}
