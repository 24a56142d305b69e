using Armadillo.Testing.Hints;

namespace Armadillo.Testing.TestBeds;

/// <summary>
/// Gives each holder one of several equal topologies: a free one, a new one if that pays, or else one on which the tests take turns.
/// </summary>
/// <param name="time">Measures starts and waits.</param>
/// <param name="availableMemory">Returns the free memory in bytes.</param>
/// <param name="warn">Shows a line, once.</param>
internal sealed class Pool<TMember>(TimeProvider time, Func<long> availableMemory, Action<string> warn)
    where TMember : PoolMember
{
    /// <summary>Holders that run no test for so long may be waiting for the caller's worker, or for another fixture of its class.</summary>
    private readonly TimeSpan _stallTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly List<TMember> _members = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Makes the caller a holder of a member, which may still be starting.</summary>
    /// <param name="request">What it needs.</param>
    /// <param name="onJoined">Called under the lock of the pool.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<TMember> JoinAsync(PoolRequest<TMember> request, Action<TMember>? onJoined, CancellationToken cancellationToken)
    {
        var wait = new Wait();
        try
        {
            while (true)
            {
                Task changed;
                lock (_lock)
                {
                    if (Choose(request, wait) is { } member)
                    {
                        member.Holders.Add(request.Claim);
                        onJoined?.Invoke(member);
                        Dequeue(wait);
                        return member;
                    }

                    changed = _changed.Task;
                }

                // If the first start fails, every class gets its exception instead of trying again.
                await wait.FirstStart.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (wait.FirstStart.IsFaulted)
                {
                    await wait.FirstStart.ConfigureAwait(false);
                }

                await changed.WaitAsync(wait.Timeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
        finally
        {
            Dequeue(wait);
        }
    }

    /// <summary>Notes that a member is ready for tests. A pool grows only after that, so later starts find the caches filled.</summary>
    public void NoteReady(TMember member)
    {
        lock (_lock)
        {
            member.Cost ??= time.GetElapsedTime(member.StartTimestamp);
            Signal();
        }
    }

    /// <summary>Lets the classes take turns on the running members from now on.</summary>
    /// <returns>False when there is none.</returns>
    public bool TryStopGrowing(Predicate<TMember> fits, string reason)
    {
        lock (_lock)
        {
            var running = _members.FindAll(member => member is { Cost: not null, IsUnusable: false } && fits(member));
            running.ForEach(member => member.GrowthFailure ??= reason);
            return running.Count > 0;
        }
    }

    /// <summary>Ends a hold.</summary>
    /// <param name="member">What was held.</param>
    /// <param name="claim">The claim of the holder.</param>
    /// <param name="mustStop">Returns whether the member is of no use without a holder.</param>
    /// <returns>Whether the member has left the pool, so that the caller must stop it.</returns>
    public bool Leave(TMember member, PoolClaim? claim, Predicate<TMember> mustStop)
    {
        lock (_lock)
        {
            member.Holders.Remove(claim);
            Signal();
            return member.Holders.Count == 0 && mustStop(member) && _members.Remove(member);
        }
    }

    /// <summary>Takes members out of the pool. The caller stops them.</summary>
    public List<TMember> Remove(Func<TMember, bool> matches, int maxCount = int.MaxValue)
    {
        lock (_lock)
        {
            var removed = _members.Where(matches).Take(maxCount).ToList();
            _members.RemoveAll(removed.Contains);
            Signal();
            return removed;
        }
    }

    private static TMember? FindWithoutWait(PoolRequest<TMember> request, List<TMember> members, TMember? model)
    {
        if (request.IsExclusive)
        {
            return members.Find(member => member.Holders.Count == 0 && !member.TestBed.Topology.Activity.MayHaveHosts);
        }

        if (request.Claim is not { } claim)
        {
            return members.FirstOrDefault();
        }

        return members.Find(member => IsHeldBy(claim, member))
            ?? members.Find(member => model is not null && member.Claims.Append(claim).All(other => other.CanShare(model.TestBed)))
            ?? members.Find(member => !member.Claims.Any());
    }

    private static bool IsHeldBy(PoolClaim claim, TMember member) =>
        member.Holders.Contains(claim) || (member.StartTask.IsCompletedSuccessfully && claim.Held.Contains(member.TestBed));

    /// <returns>Null when the caller must wait.</returns>
    private TMember? Choose(PoolRequest<TMember> request, Wait wait)
    {
        // The only holder of a crashed topology still has its ports and its memory.
        var members = _members.FindAll(member =>
            (!member.IsUnusable || (request.IsExclusive && member.Holders.Count > 0)) && request.Fits(member));
        var model = members.Find(member => member.Cost is not null);
        if (FindWithoutWait(request, members, model) is { } free)
        {
            free.WaitedTime += wait.Since is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;
            return free;
        }

        members.RemoveAll(member => member.Holders.Count == 0);
        if (members.Count == 0 || request.Claim is not { } claim || members.Exists(member => IsHeldBy(claim, member)))
        {
            return Add(request, members);
        }

        if (model is null)
        {
            wait.FirstStart = members[0].StartTask;
            wait.Timeout = Timeout.InfiniteTimeSpan;
            return null;
        }

        if (FindLimit(model.TestBed, members, request.IsExclusive) is not { } limit)
        {
            return !request.MayBeHandedOver || IsStartDue(wait, model, members) ? Add(request, members) : null;
        }

        if (request.IsExclusive)
        {
            if (!HaveStalled(wait, members))
            {
                return null;
            }

            warn($"[{model.TestBed.FixtureName}] its pool exceeds its limit, because the classes in it have run no test for 10 s");
            return Add(request, members);
        }

        members.FindAll(member => member.Cost is not null).ForEach(member => member.TestBed.CauseOfTurns = limit);
        return members.MinBy(member => member.Claims.Count());
    }

    private TimeLoss? FindLimit(TestBed model, List<TMember> members, bool isExclusive)
    {
        var failure = members.Select(member => member.GrowthFailure).FirstOrDefault(reason => reason is not null);
        if ((failure ?? PoolGrowth.FindObstacle(model, isExclusive)) is not { } obstacle)
        {
            return PoolGrowth.FindLimit(model, members, availableMemory());
        }

        warn($"[{model.FixtureName}] its test classes take turns, because {obstacle}");
        return TimeLoss.OfTurns(obstacle);
    }

    private bool IsStartDue(Wait wait, TMember model, List<TMember> members)
    {
        if (wait.Queue != model)
        {
            Dequeue(wait);
            wait.Queue = model;
            model.WaiterCount++;
            Signal();
        }

        wait.Since ??= time.GetTimestamp();
        var cost = members.Append(model).Min(member => member.Cost)!.Value;
        var earlierWaits = TimeSpan.FromTicks(members.Sum(member => member.WaitedTime.Ticks));
        wait.Timeout = PoolGrowth.GetPatience(cost, earlierWaits, model.WaiterCount) - time.GetElapsedTime(wait.Since.Value);
        return wait.Timeout.TotalMilliseconds < 1;
    }

    private bool HaveStalled(Wait wait, List<TMember> members)
    {
        var isBusy = members.Exists(member => member.Cost is null || member.TestBed.Access.IsHeld || member.TestBed.IsDisposed);
        var entryCount = members.Where(member => member.Cost is not null).Sum(member => member.TestBed.Access.EntryCount);
        if (isBusy || entryCount != wait.EntryCount)
        {
            wait.EntryCount = isBusy ? null : entryCount;
            wait.LastProgress = time.GetTimestamp();
        }

        wait.Timeout = _stallTimeout;
        return time.GetElapsedTime(wait.LastProgress) >= _stallTimeout;
    }

    private TMember Add(PoolRequest<TMember> request, List<TMember> others)
    {
        others.ForEach(other => other.WaitedTime = TimeSpan.Zero);
        var begin = time.GetTimestamp();
        var member = request.Start(others.Count > 0);
        member.StartTimestamp = begin;
        _members.Add(member);

        // Another fixture of the same class may be waiting.
        Signal();
        return member;
    }

    private void Dequeue(Wait wait)
    {
        lock (_lock)
        {
            wait.Queue?.WaiterCount -= 1;
            wait.Queue = null;
        }
    }

    private void Signal() => Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <summary>The state of one caller that has no member yet.</summary>
    private sealed class Wait
    {
        public Task FirstStart { get; set; } = Task.CompletedTask;

        /// <summary>When to choose again if nothing changes.</summary>
        public TimeSpan Timeout { get; set; }

        /// <summary>The member that counts this wait.</summary>
        public TMember? Queue { get; set; }

        /// <summary>Since when it could have started a member.</summary>
        public long? Since { get; set; }

        /// <summary>How often the members had been entered at <see cref="LastProgress"/>; null if one was in use then.</summary>
        public long? EntryCount { get; set; }

        public long LastProgress { get; set; }
    }
}
