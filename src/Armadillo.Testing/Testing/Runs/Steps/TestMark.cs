namespace Armadillo.Testing.Runs;

/// <summary>Marks begin and end of the test in the event log, so that faults, crashes and requests in between belong to it.</summary>
internal sealed class TestMark(TopologyLease lease) : TestStep
{
    public override Task BeginAsync()
    {
        lease.TestBed.NoteTestBegun();
        var access = lease.TestBed.Access;
        lease.Topology.Parts.Use.HasOneUser = () => access.HasOneHolder;
        lease.Topology.Events.CurrentTest = lease.IsShared ? null : lease.Run.Test.DisplayName;
        lease.Topology.Events.Append(new TestStarted { Test = lease.Run.Test.DisplayName });
        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        lease.Topology.Parts.Use.HasTestTimedOut = end.IsTimeout;
        if (!lease.IsShared)
        {
            // It applied to the test, not to the cleanup.
            lease.Topology.TestDeadline = Deadline.Never;
        }

        return Task.CompletedTask;
    }

    public override Task EndAsync(TestEnd end)
    {
        lease.Topology.Events.Append(new TestEnded(end.Outcome.ToString()) { Test = lease.Run.Test.DisplayName });
        lease.Topology.Events.CurrentTest = null;
        if (!lease.IsShared)
        {
            lease.Topology.Parts.Crashes.ForgetExpectations();
        }

        return Task.CompletedTask;
    }
}
