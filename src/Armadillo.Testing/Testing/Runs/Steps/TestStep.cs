namespace Armadillo.Testing.Runs;

/// <summary>A step in the lifetime of a test on one topology. <see cref="TestSteps"/> lists them all.</summary>
internal abstract class TestStep
{
    /// <summary>Runs before the test uses the topology. When it throws, the test fails.</summary>
    public virtual Task BeginAsync() => Task.CompletedTask;

    /// <summary>Runs right after the test, while the servers are as it has left them.</summary>
    public virtual Task ExamineAsync(TestEnd end) => Task.CompletedTask;

    /// <summary>Runs after all later steps have ended, also when this step or a later one could not begin.</summary>
    public virtual Task EndAsync(TestEnd end) => Task.CompletedTask;
}

/// <summary>A step that returns some state to what it was. Only these steps take part in a reset that code asks for.</summary>
internal abstract class RestoringStep : TestStep
{
    /// <summary>Returns to the state that <see cref="TestStep.BeginAsync"/> has found. It can be called any number of times.</summary>
    public abstract Task RestoreAsync(TestEnd end);

    public override Task EndAsync(TestEnd end) => RestoreAsync(end);
}
