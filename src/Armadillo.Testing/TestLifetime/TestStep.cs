namespace Armadillo.Testing.Adapters.Steps;

/// <summary>A step in the lifetime of a test. All steps begin one after another, and end in the opposite order.</summary>
internal abstract class TestStep
{
    /// <summary>Runs before the test class is created. When it throws, the test fails without having run.</summary>
    public virtual Task BeginAsync() => Task.CompletedTask;

    /// <summary>Runs right after the test, while the servers are as it has left them.</summary>
    public virtual Task ExamineAsync(TestEnd end) => Task.CompletedTask;

    /// <summary>Runs after all steps that follow have ended. Also when the test did not run, because the begin of this step or of a later one has failed.</summary>
    public virtual Task EndAsync(TestEnd end) => Task.CompletedTask;
}
