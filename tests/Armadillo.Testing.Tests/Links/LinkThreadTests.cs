using System.Collections.Concurrent;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Links;
using Armadillo.Testing.Tests.Processes;
using static Armadillo.Testing.Tests.Links.LinkEnds;

namespace Armadillo.Testing.Tests.Links;

/// <summary>Links work without the thread pool, which synchronous clients may exhaust while they wait for a link.</summary>
public sealed class LinkThreadTests
{
    [Fact]
    public async Task Timers_fire_outside_of_the_pool_and_do_not_wait_for_later_ones()
    {
        using var timers = new LinkTimers(TimeProvider.System);
        var isOnPool = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);

        using var late = timers.Start(TimeSpan.FromHours(1), static () => { });
        using var soon = timers.Start(TimeSpan.FromMilliseconds(1), () => isOnPool.SetResult(Thread.CurrentThread.IsThreadPoolThread));

        Assert.False(await isOnPool.Task.WaitAsync(Workbench.TimeoutToken));
    }

    [Fact]
    public async Task Callers_are_looked_up_outside_of_the_pool()
    {
        await using var ends = new LinkEnds();
        var isOnPool = new ConcurrentQueue<bool>();
        ends.Links.Add(new LinkEndpoint("c", [], GetProcess, static () => false));
        await ends.ApplyAsync(() => new BlockEffect(), new LinkScope([new LinkRoute(new LinkCaller("c"), "b")]));

        var (caller, callee) = await ends.ConnectAsync();
        await SendAsync(caller, "hello");
        await ExpectAsync(callee, "hello");

        Assert.Equal([false], isOnPool.Distinct());

        ProcessIdentity? GetProcess()
        {
            isOnPool.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
            return null;
        }
    }
}
