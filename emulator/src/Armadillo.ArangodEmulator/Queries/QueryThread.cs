namespace Armadillo.ArangodEmulator.Queries;

/// <summary>
/// Gives a query a thread of its own. Its stack is large enough for the deepest query that the parser accepts, on every platform, and
/// the query can wait for locks and other servers without blocking the thread pool.
/// </summary>
internal static class QueryThread
{
    // Only the pages that a query uses take memory.
    private const int StackBytes = 16 * 1024 * 1024;

    public static Task<T> RunAsync<T>(Func<T> run)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(Run, StackBytes) { IsBackground = true, Name = "query" }.Start();
        return result.Task;

        void Run()
        {
            try
            {
                result.SetResult(run());
            }
            catch (Exception e)
            {
                result.SetException(e);
            }
        }
    }
}
