namespace Armadillo.Testing.Misbehaver;

internal static class Hang
{
    private static readonly Lock s_lock = new();

    /// <summary>One thread waits for a lock that another one holds, and an async method for an answer that never comes.</summary>
    internal static void Begin()
    {
        s_lock.Enter();
        new Thread(WaitForLock) { IsBackground = true }.Start();
        _ = WaitForAnswerAsync(new TaskCompletionSource());
        Output.WriteLine("hanging");
    }

    private static void WaitForLock()
    {
        lock (s_lock)
        {
            Output.WriteLine("never");
        }
    }

    private static async Task WaitForAnswerAsync(TaskCompletionSource answer)
    {
        await answer.Task;
        Output.WriteLine("never");
    }
}
