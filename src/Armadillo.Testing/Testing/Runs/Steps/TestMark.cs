using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Marks begin and end of the test in the event log, so that faults, crashes and requests in between belong to it.</summary>
internal sealed class TestMark(TestBed testBed, Topology topology, LeasedTest test, bool isShared) : TestStep
{
    public override Task BeginAsync()
    {
        testBed.NoteTestBegun();
        var access = testBed.Access;
        topology.Parts.Use.HasOneUser = () => access.HasOneHolder;
        topology.Events.CurrentTest = isShared ? null : test.Name;
        topology.Events.Append(new TestStarted { Test = test.Name });
        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        topology.Parts.Use.HasTestTimedOut = end.IsTimeout;
        if (!isShared)
        {
            // It applied to the test, not to the cleanup.
            topology.TestDeadline = Deadline.Never;
        }

        return Task.CompletedTask;
    }

    public override Task EndAsync(TestEnd end)
    {
        topology.Events.Append(new TestEnded(end.Outcome.ToString()) { Test = test.Name });
        topology.Events.CurrentTest = null;
        if (!isShared)
        {
            topology.Parts.Crashes.ForgetExpectations();
        }

        return Task.CompletedTask;
    }
}
