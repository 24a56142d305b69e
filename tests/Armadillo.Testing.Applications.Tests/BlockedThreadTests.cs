using Armadillo.Testing.Hosts;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Applications.Tests;

public sealed class BlockedThreadTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_thread_that_has_started_its_host_is_told_from_other_blocked_threads(bool startsHost)
    {
        ApplicationHosts.Observe();
        using var release = new ManualResetEventSlim();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var built = new TaskCompletionSource<ApplicationHost>(TaskCreationOptions.RunContinuationsAsynchronously);
        var main = Task.Run(() =>
        {
            // With a topology of its own, the waits of other tests ignore it.
            ApplicationHosts.NoteUse(new object());
            using var host = new HostBuilder().Build();
            if (startsHost)
            {
                host.Start();
            }

            built.SetResult(ApplicationThreads.Current!);
            release.Wait(limit.Token);
        });
        var application = await built.Task.WaitAsync(limit.Token);

        while (ApplicationThreads.IsWorking(application) || ApplicationThreads.HasBlockedPoolThread(application) == startsHost)
        {
            Assert.False(limit.IsCancellationRequested, "The thread is not classified as expected.");
            await Task.Delay(25);
        }

        release.Set();
        await main;
    }
}
