namespace Armadillo.Testing.Runs;

/// <summary>
/// Makes up for the threads of the pool that test platforms block as long as tests run. With two processors none would be left for
/// the start of the servers, and the pool adds only one or two a second.
/// </summary>
/// <remarks>
/// The minimum of the pool is raised, unless the project sets <c>ThreadPoolMinThreads</c>. An adapter does this when its run begins,
/// because xUnit v2 needs a thread to reach the first fixture. Without an adapter, the fixture does it.
/// </remarks>
internal static class ThreadPoolMinimum
{
    /// <summary>The platform of <c>dotnet test</c> and the runner of xUnit v2 block three.</summary>
    private const int BlockedThreads = 4;

    public static void Raise()
    {
        ThreadPool.GetMinThreads(out var workers, out var completionPorts);
        if (workers < Environment.ProcessorCount + BlockedThreads && AppContext.GetData("System.Threading.ThreadPool.MinThreads") is null)
        {
            ThreadPool.SetMinThreads(Environment.ProcessorCount + BlockedThreads, completionPorts);
        }
    }
}
