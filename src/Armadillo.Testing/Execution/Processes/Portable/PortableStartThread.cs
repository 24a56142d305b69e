using System.Collections.Concurrent;

namespace Armadillo.Testing.Processes;

/// <summary>
/// Starts processes. Linux ends those that have asked to die with their parent when the thread that started them ends, and threads of the pool do so at any
/// time; this one lives as long as the process.
/// </summary>
internal static class PortableStartThread
{
    private static readonly BlockingCollection<Action> _starts = [];

    static PortableStartThread() => new Thread(Run) { IsBackground = true, Name = "Starts servers" }.Start();

    public static Task<T> RunAsync<T>(Func<T> start)
    {
        var task = new Task<T>(start);
        _starts.Add(task.RunSynchronously);
        return task;
    }

    private static void Run()
    {
        foreach (var start in _starts.GetConsumingEnumerable())
        {
            start();
        }
    }
}
