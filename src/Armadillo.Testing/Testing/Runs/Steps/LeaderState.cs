using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.TestBeds;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Lets the next test find the leaders that this one has found. A promotion cannot be undone without knowing the server, so the next test
/// gets a fresh topology when the roles do not return by themselves.
/// </summary>
internal sealed class LeaderState(TestBed testBed, Topology topology, LeasedTest test, StepCleanup cleanup) : RestoringStep
{
    private static readonly TimeSpan _responseTimeout = TimeSpan.FromSeconds(10);

    /// <summary>After a fault the members have to find each other again and hold an election.</summary>
    private static readonly TimeSpan _timeoutAfterFault = TimeSpan.FromSeconds(20);

    /// <summary>Without a fault, only a handover that the test has asked for can still be in progress.</summary>
    private static readonly TimeSpan _timeoutWithoutFault = TimeSpan.FromSeconds(2);

    private Group[] _groups = [];
    private int _eventCount;

    public override async Task BeginAsync()
    {
        var members = topology.Instances.Where(instance => instance.Plan.Spec.HasManagedLeader);
        if (LeaderCondition.FindGroups(members) is { Count: > 0 } groups)
        {
            _eventCount = topology.Events.Events.Count;
            _groups = await topology
                .CancelOnCrashAsync(token => Task.WhenAll(groups.Select(group => RememberAsync(group, token))), test.CancellationToken)
                .ConfigureAwait(false);
        }
    }

    public override Task RestoreAsync(TestEnd end) =>
        _groups.Length == 0 || testBed.NeedsReplacement
            ? Task.CompletedTask
            : cleanup.RunAsync(end, "the check of the leaders", VerifyAsync);

    /// <summary>Does not wait for a leader: it may be the test that initializes the cluster.</summary>
    private async Task<Group> RememberAsync(IReadOnlyList<Instance> members, CancellationToken cancellationToken)
    {
        var condition = new LeaderCondition($"each {members[0].Role} says whether it leads", members, static _ => true);
        await WaitAsync(condition, _responseTimeout, cancellationToken).ConfigureAwait(false);
        return new Group(members, condition.Leaders);
    }

    private async Task VerifyAsync(CancellationToken cancellationToken)
    {
        var hadFault = topology.Events.Events.Skip(_eventCount).Any(e => e is InstanceStateChanged or LinkFaultApplied);
        var timeout = hadFault ? _timeoutAfterFault : _timeoutWithoutFault;
        string?[] differences;
        try
        {
            differences = await topology.CancelOnCrashAsync(
                token => Task.WhenAll(_groups.Select(group => FindDifferenceAsync(group, timeout, token))),
                cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            // Running out of cleanup time leads to a fresh topology and fails no test.
            testBed.RequestReplacement("its leaders could not be determined after a test");
            throw;
        }

        foreach (var difference in differences.OfType<string>())
        {
            testBed.RequestReplacement(difference);
            topology.Events.Append(new Note(difference));
            test.WriteLine($"{difference}; the next test gets a fresh topology");
        }
    }

    private async Task<string?> FindDifferenceAsync(Group group, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var role = group.Members[0].Role;
        var condition = new LeaderCondition(
            $"the role '{role}' has a leader as before the test",
            group.Members,
            leaders => group.Accepts(leaders) || group.IsLost(leaders));
        var last = await WaitAsync(condition, timeout, cancellationToken).ConfigureAwait(false);
        var before = group.Leaders.Select(leader => leader.Name).DefaultIfEmpty("none");
        return last.IsMet && group.Accepts(condition.Leaders)
            ? null
            : $"the leader of '{role}' was {string.Join(" and ", before)} before the test, and now {last.Detail}";
    }

    private async Task<Observation> WaitAsync(LeaderCondition condition, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // Not limited by the deadline of the test, which may have passed.
        var deadline = topology.Parts.Deadlines.After(timeout * topology.Parts.SlowestInstanceMultiplier);
        using var wait = topology.Parts.Waits.Create(condition, target: null);
        return (await wait.RunAsync(deadline, cancellationToken).ConfigureAwait(false)).LastObservation;
    }

    /// <param name="Members">The instances of a role.</param>
    /// <param name="Leaders">Those that claimed to lead before the test; usually one.</param>
    private sealed record Group(IReadOnlyList<Instance> Members, IReadOnlyList<Instance> Leaders)
    {
        private bool MayChange => Members.All(member => member.Plan.Spec.LeaderMayChange);

        public bool Accepts(IReadOnlyList<Instance> leaders) => leaders.SequenceEqual(Leaders) || (MayChange && leaders.Count == 1);

        /// <summary>Whether waiting is pointless: a server that was promoted does not step down by itself.</summary>
        public bool IsLost(IReadOnlyList<Instance> leaders) => !MayChange && leaders.Except(Leaders).Any();
    }
}
