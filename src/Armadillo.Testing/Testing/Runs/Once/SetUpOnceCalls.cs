using System.Collections.Concurrent;
using System.Collections.Immutable;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Serves the calls of <c>OnceAsync</c> in one set-up. The first caller saves the result of the work as a baseline, and later ones switch
/// to that. Baselines cannot be merged, so a caller must have no data that the saved one lacks.
/// </summary>
/// <remarks>
/// A switch requires that both baselines have the same other data, and must lose no work. If it adds a work that the set-up has not called
/// by its end, the tests fail. Running the work again would avoid these refusals, but would repeat its effects outside of the servers.
/// </remarks>
internal sealed class SetUpOnceCalls(SetUp owner)
{
    /// <summary>Parallel calls of one set-up take turns, and so do those within one work.</summary>
    private readonly ConcurrentDictionary<object, SemaphoreSlim> _gates = [];

    /// <summary>The works whose data has come along with that of another. The set-up may still call them.</summary>
    private readonly ConcurrentDictionary<(TestBed TestBed, string Name), Exception> _uncalled = [];
    private ImmutableList<Task> _calls = [];

    /// <summary>Called when a call has saved a baseline or switched to one.</summary>
    public Func<TestBed, Task> OnBaselineChangedAsync { get; set; } = static _ => Task.CompletedTask;

    public bool IsWorking => !_calls.IsEmpty;

    /// <summary>Notes that a call is in progress, until the result is disposed.</summary>
    public IDisposable Announce()
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        ImmutableInterlocked.Update(ref _calls, all => all.Add(ended.Task));
        return new Disposal(() =>
        {
            ImmutableInterlocked.Update(ref _calls, all => all.Remove(ended.Task));
            ended.TrySetResult();
        });
    }

    /// <summary>Holds back code that runs beside a call, as the class fixtures of xUnit v2 do. The work may need an application.</summary>
    public Task WaitIfBesideAsync() =>
        OnceWork.Calling.Any() || ApplicationThreads.Current is not null ? Task.CompletedTask : Task.WhenAll(_calls);

    /// <summary>Returns the refusal for data that the set-up has got without asking for it; null when there is none.</summary>
    public Exception? FindUncalledWork() => _uncalled.Values.FirstOrDefault();

    public async Task<object?> RunAsync(TestBed testBed, OnceCall call)
    {
        var gate = _gates.GetOrAdd(OnceWork.Calling.LastOrDefault() ?? (object)this, static _ => new SemaphoreSlim(1));
        using var turn = await gate.EnterAsync(call.CancellationToken).ConfigureAwait(false);
        var work = await ApplyAsync(testBed, call).ConfigureAwait(false);
        foreach (var name in work.Parts)
        {
            _uncalled.TryRemove((testBed, name), out _);
        }

        foreach (var outer in OnceWork.Calling.Where(outer => outer.Topology == work.Topology))
        {
            outer.Parts = outer.Parts.Union(work.Parts);
        }

        return await work.Result.ConfigureAwait(false);
    }

    private static TopologyBaseline GetBaseline(TestBed testBed) => SetUpData.Of(testBed).Store.GetActive(testBed.Topology);

    private static bool HasDataOf(TestBed testBed, OnceWork work)
    {
        var present = GetBaseline(testBed).Content;
        if (work.Baseline is not { } saved || work.Parts.Contains(work.FirstCall.Name))
        {
            return present.Works.IsSupersetOf(work.Parts);
        }

        // Work may have written nothing only because it has found its rows, so the caller needs all that it has found.
        var ofFixture = SetUpData.Of(testBed).Store.Get(testBed.Topology).Content;
        var hasOtherData = saved.Content.OtherData == present.OtherData || saved.Content.OtherData == ofFixture.OtherData;
        return hasOtherData && present.Works.IsSupersetOf(saved.Content.Works);
    }

    private async Task<OnceWork> ApplyAsync(TestBed testBed, OnceCall call)
    {
        await SetUpScope.RunOutsideAsync(() => OpenUnchangedAsync(testBed, call)).ConfigureAwait(false);
        var work = await SetUpData.Of(testBed).OnceWorks
            .RunIfFirstAsync(testBed.Topology, call, owner.Name, first => RunAndSaveAsync(testBed, first)).ConfigureAwait(false);
        if (!work.Result.IsCompleted)
        {
            // Its set-up has left the servers to avoid a deadlock, and needs them back.
            await SetUpScope.RunOutsideAsync(() => WaitWithoutServersAsync(testBed, call, work)).ConfigureAwait(false);
        }

        await work.Result.ConfigureAwait(false);
        if (!HasDataOf(testBed, work))
        {
            await SwitchAsync(testBed, call, work).ConfigureAwait(false);
        }

        return work;
    }

    private Task WaitWithoutServersAsync(TestBed testBed, OnceCall call, OnceWork work)
    {
        if (owner.Servers.Holds.IsBorrowed(testBed))
        {
            throw OnceRefusals.NotAlone(call, work.Caller);
        }

        return owner.Servers.RunWithoutServersAsync(testBed, () => work.Result.WaitAsync(call.CancellationToken));
    }

    /// <summary>Gets the servers. The first caller would give others what it has written there, and a later one would lose it.</summary>
    private async Task OpenUnchangedAsync(TestBed testBed, OnceCall call)
    {
        var wasOpen = owner.Servers.Find(testBed) is { IsOpen: true };
        await owner.Servers.OpenAsync([testBed]).ConfigureAwait(false);
        if (owner.Servers.Find(testBed) is not { Watch: { } watch } lease)
        {
            throw OnceRefusals.NotAlone(call, owner.Name);
        }

        var isBorrowed = owner.Servers.Holds.IsBorrowed(testBed);
        var hasData = lease.Data.OnceWorks.Find(testBed.Topology, call) is { Result.IsCompleted: true } done && HasDataOf(testBed, done);
        if (hasData || (!wasOpen && !isBorrowed))
        {
            return;
        }

        if (lease.Mode == ClassSetUpMode.Shared && !isBorrowed)
        {
            await ChangeBaselineAsync(testBed, call, open => open.SaveAsync()).ConfigureAwait(false);
            return;
        }

        await ThrowIfChangedAsync().ConfigureAwait(false);
        if (isBorrowed && !wasOpen && watch.UsesDumps)
        {
            // No dump was taken when the test began, so only a reset shows whether it has written since.
            await ChangeBaselineAsync(testBed, call, open => open.SwitchAsync(watch.Baseline)).ConfigureAwait(false);
            await ThrowIfChangedAsync().ConfigureAwait(false);
        }

        async Task ThrowIfChangedAsync()
        {
            var changes = await watch.FindChangesAsync(call.CancellationToken).ConfigureAwait(false);
            if (changes.Find(change => change.IsProven || lease.HasGivenAddress) is { } change)
            {
                throw OnceRefusals.WrittenBefore(call, owner.Name, change);
            }
        }
    }

    private async Task<object?> RunAndSaveAsync(TestBed testBed, OnceWork work)
    {
        var call = work.FirstCall;
        var lease = owner.Servers.Find(testBed)!;
        var earlierSaveCount = lease.Saves.Length;
        var otherData = GetBaseline(testBed).Content.OtherData;
        var result = await InvokeOrUndoAsync(testBed, work).ConfigureAwait(false);
        await ChangeBaselineAsync(testBed, call, open => open.SaveAsync()).ConfigureAwait(false);
        var baseline = work.Baseline = GetBaseline(testBed);
        var ownSaves = lease.Saves.Skip(earlierSaveCount).Where(save => !save.IsDeclared).ToList();
        if (ownSaves.Count > 0)
        {
            ownSaves.ForEach(save => save.IsDeclared = true);
            work.Parts = work.Parts.Add(call.Name);
            baseline.Content = new BaselineContent(otherData, baseline.Content.Works.Add(call.Name));
        }

        return result;
    }

    private async Task<object?> InvokeOrUndoAsync(TestBed testBed, OnceWork work)
    {
        var others = new OtherServersWatch(owner, testBed);
        await SetUpScope.RunOutsideAsync(others.BeginAsync).ConfigureAwait(false);
        try
        {
            var result = await work.InvokeAsync().ConfigureAwait(false);
            await SetUpScope.RunOutsideAsync(() => others.ThrowIfChangedAsync(work.FirstCall)).ConfigureAwait(false);
            return result;
        }
        catch
        {
            // A set-up that catches the exception must not find more data than later callers do.
            await ChangeBaselineAsync(testBed, work.FirstCall, open => open.SwitchAsync(GetBaseline(testBed)))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private async Task SwitchAsync(TestBed testBed, OnceCall call, OnceWork work)
    {
        var present = GetBaseline(testBed).Content;
        var target = work.Baseline!;
        if (target.Content.OtherData != present.OtherData)
        {
            throw OnceRefusals.OtherStartingData(call, owner.Name, work);
        }

        if (present.Works.Except(target.Content.Works) is [var lacking, ..])
        {
            throw OnceRefusals.LacksWork(call, owner.Name, work, lacking);
        }

        await ChangeBaselineAsync(testBed, call, open => open.SwitchAsync(target)).ConfigureAwait(false);
        foreach (var name in target.Content.Works.Except(present.Works).Except(work.Parts))
        {
            _uncalled[(testBed, name)] = OnceRefusals.IncludesWork(call, owner.Name, work, name);
        }
    }

    private Task ChangeBaselineAsync(TestBed testBed, OnceCall call, Func<SetUpLease, Task> changeAsync) =>
        SetUpScope.RunOutsideAsync(async () =>
        {
            if (await owner.Servers.TryChangeBaselineAsync(testBed, changeAsync).ConfigureAwait(false))
            {
                await OnBaselineChangedAsync(testBed).ConfigureAwait(false);
                return;
            }

            if (testBed.UnusableReason is not null || testBed.NeedsReplacement)
            {
                throw testBed.CreateReplacementException("Fresh servers cannot be started during OnceAsync.");
            }

            throw OnceRefusals.NotAlone(call, owner.Name);
        });
}
