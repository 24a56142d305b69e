using System.Collections.Concurrent;
using System.Collections.Immutable;
using Armadillo.Testing.Baselines;

namespace Armadillo.Testing.Runs;

/// <summary>The arguments of one call of <c>OnceAsync</c>.</summary>
internal sealed record OnceCall(
    string Name, Type ResultType, Func<CancellationToken, Task<object?>> WorkAsync, CancellationToken CancellationToken);

/// <summary>The named work of one topology, which its first caller runs.</summary>
internal sealed class OnceWork(Topology topology, OnceCall first, string caller)
{
    private static readonly AsyncLocal<ImmutableList<OnceWork>?> _calling = new();

    private readonly TaskCompletionSource<object?> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The works that the calling code belongs to, outermost first.</summary>
    public static IEnumerable<OnceWork> Calling => (_calling.Value ?? []).Where(work => !work.Result.IsCompleted);

    public Topology Topology => topology;

    public OnceCall FirstCall => first;

    /// <summary>The class or test that has run it, for messages.</summary>
    public string Caller => caller;

    public Task<object?> Result => _result.Task;

    /// <summary>The works whose data a caller must get: itself if it has written anything, and those that it has called.</summary>
    public ImmutableSortedSet<string> Parts { get; set; } = BaselineContent.NoWorks;

    /// <summary>The state of the servers after it; null when all tests have its data.</summary>
    public TopologyBaseline? Baseline { get; set; }

    /// <summary>Runs the code of the user.</summary>
    public async Task<object?> InvokeAsync()
    {
        _calling.Value = [.. Calling, this];
        return await topology.CancelOnCrashAsync(first.WorkAsync, first.CancellationToken).ConfigureAwait(false);
    }

    /// <summary>Gives all callers the outcome of running and saving the work. Never throws.</summary>
    public async Task CompleteAsync(Task<object?> outcome)
    {
        await ((Task)outcome).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _result.SetFromTask(outcome);
    }
}

/// <summary>The named works of one test bed. A fresh topology begins with none.</summary>
internal sealed class OnceWorks
{
    private readonly ConcurrentDictionary<(Topology Topology, string Name), OnceWork> _works = [];

    public IEnumerable<TopologyBaseline> Baselines => _works.Values.Select(work => work.Baseline).OfType<TopologyBaseline>();

    /// <summary>Returns the work that an earlier call with the same name has begun; null when there is none.</summary>
    public OnceWork? Find(Topology topology, OnceCall call) =>
        _works.TryGetValue((topology, call.Name), out var work) ? Check(work, call) : null;

    /// <summary>Runs the work unless another call has begun it. Its result may still be pending then.</summary>
    public async Task<OnceWork> RunIfFirstAsync(Topology topology, OnceCall call, string caller, Func<OnceWork, Task<object?>> runAsync)
    {
        var candidate = new OnceWork(topology, call, caller);
        var work = _works.GetOrAdd((topology, call.Name), candidate);
        if (work == candidate)
        {
            await work.CompleteAsync(runAsync(work)).ConfigureAwait(false);
        }

        return Check(work, call);
    }

    private static OnceWork Check(OnceWork work, OnceCall call)
    {
        if (OnceWork.Calling.Contains(work))
        {
            throw OnceRefusals.CallsItself(call);
        }

        if (work.FirstCall.ResultType != call.ResultType)
        {
            throw OnceRefusals.OtherResultType(call, work);
        }

        return work;
    }
}
