using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.CallSites;

/// <summary>Gives workers a moment to show themselves. What has not by then counts as the work of an unknown caller.</summary>
internal static class WorkerWaits
{
    public static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(500);
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(2);

    public static async Task WhileAsync(Func<bool> isWaiting, TimeSpan? timeout = null)
    {
        var deadline = Deadline.After(timeout ?? Timeout, TimeProvider.System);
        while (isWaiting() && !deadline.HasPassed)
        {
            await Task.Delay(Interval, TimeProvider.System).ConfigureAwait(false);
        }
    }

    /// <summary>A worker may have begun a command before there was a listener. It has sent it when it has left its thread.</summary>
    public static Task UntilCommandsAreSentAsync(IEnumerable<ApplicationHost> hosts)
    {
        var working = hosts.ToHashSet();
        return WhileAsync(() =>
        {
            working.RemoveWhere(host => !ApplicationThreads.IsWorking(host));
            return working.Count > 0;
        });
    }
}
