namespace Armadillo.Testing.Adapters.Steps;

/// <summary>Marks begin and end of the test in the event log, so that faults, crashes and requests in between belong to it.</summary>
internal sealed class TestMark(Turn turn) : TestStep
{
    public override Task BeginAsync()
    {
        turn.TestBed.TestCount++;
        turn.Topology.Events.CurrentTest = turn.IsShared ? null : turn.Run.Test.DisplayName;
        turn.Topology.Events.Append(new TestStarted { Test = turn.Run.Test.DisplayName });
        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        turn.Topology.Parts.Use.HasTestTimedOut = end.IsTimeout;
        if (!turn.IsShared)
        {
            // It applied to the test, not to the cleanup.
            turn.Topology.TestDeadline = Deadline.Never;
        }

        return Task.CompletedTask;
    }

    public override Task EndAsync(TestEnd end)
    {
        turn.Topology.Events.Append(new TestEnded(end.Outcome.ToString()) { Test = turn.Run.Test.DisplayName });
        turn.Topology.Events.CurrentTest = null;
        if (!turn.IsShared)
        {
            turn.Topology.Parts.Crashes.ForgetExpectations();
        }

        return Task.CompletedTask;
    }
}
