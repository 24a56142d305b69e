using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Configuration;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Ownership;

namespace Armadillo.Testing.Inference;

/// <summary>Holds the code of a set-up at its requests, to find out what its once-only work has written, and to save that.</summary>
internal sealed class SetUpRequests(SetUp setUp, OnceOnlyWork work) : ITracedRequestObserver
{
    /// <summary>Limits what a large seed pays for a guard. The start of guarded work is still noted afterwards.</summary>
    private const int MaxCountsOutsideOfWork = 100;
    private const int RequestsWorthAHint = 1000;

    private int _countsOutsideOfWork;
    private int _runningCount;

    public bool FollowsCaller => SetUpScope.Current?.SetUp == setUp;

    /// <summary>Begins to listen if the set-up has once-only work to do. A second call does nothing.</summary>
    public void Listen() => HookBoundary.Run(TracedRequests.Purpose, () => work.Listen(this));

    /// <summary>The test server of ASP.NET Core handles a request without the execution context of the set-up that has sent it.</summary>
    public void OnOperation(string sourceName)
    {
        work.Guards.NoteRequest();
        var isOwnCode = FollowsCaller;
        if (isOwnCode || sourceName == "Microsoft.AspNetCore")
        {
            SaveCompletedAsync(canWait: isOwnCode).GetAwaiter().GetResult();
        }
    }

    public Action? OnStarted(bool isRequest)
    {
        var sighting = Locate(new Lazy<List<RunningMethod>>(CallStack.ReadCallers));
        CountWritesAsync(sighting with { Uninvolved = [] }).GetAwaiter().GetResult();
        if (!isRequest || sighting.Uninvolved.Count == 0)
        {
            return null;
        }

        Interlocked.Increment(ref _runningCount);
        return () =>
        {
            // Of many parallel requests, only the last one blocks its thread.
            if (Interlocked.Decrement(ref _runningCount) == 0)
            {
                CountWritesAsync(sighting with { Starting = [] }).GetAwaiter().GetResult();
            }
        };
    }

    /// <summary>Notes that the calling code asks for an address, which is all that shows of a client that is not traced.</summary>
    public Task OnAddressReadAsync() => HookBoundary.RunAsync(TracedRequests.Purpose, async () =>
    {
        if (work.IsListening)
        {
            work.Guards.NoteCaller();
            var callers = new Lazy<List<RunningMethod>>(CallStack.ReadCallers);
            if (work.HasCompleted)
            {
                // The stack is gone after the await.
                _ = callers.Value;
                await SaveCompletedAsync(canWait: true).ConfigureAwait(false);
            }

            await CountWritesAsync(Locate(callers)).ConfigureAwait(false);
        }
    });

    /// <inheritdoc cref="OnceOnlyWork.SaveCompletedAsync"/>
    public Task SaveCompletedAsync(bool canWait) => work.HasCompleted
        ? SetUpScope.RunOutsideAsync(() => work.SaveCompletedAsync(canWait))
        : Task.CompletedTask;

    private Sighting Locate(Lazy<List<RunningMethod>> callers) =>
        work.Starts.Locate(callers, mayRunBesideSetUp: ApplicationThreads.Current is not null);

    private bool TryCountOutsideOf(OnceGuard guard)
    {
        var count = Interlocked.Increment(ref _countsOutsideOfWork);
        if (count == RequestsWorthAHint)
        {
            setUp.Run.WarnOnce($"note: the library checks each request of a large set-up for work that {guard.Name} guards, which takes "
                + "time. To save it, share data with OnceAsync, and set Tests:ClassSetUps=PerClass or Tests:Inference=Off. "
                + DefaultsLevels.Level2Advice);
        }

        return count <= MaxCountsOutsideOfWork;
    }

    private Task CountWritesAsync(Sighting sighting)
    {
        var isNeeded = sighting.Starting.Count > 0 || (sighting.Uninvolved is [var guard, ..] && TryCountOutsideOf(guard));
        return isNeeded ? SetUpScope.RunOutsideAsync(() => work.CountWritesBeforeAsync(sighting)) : Task.CompletedTask;
    }
}
