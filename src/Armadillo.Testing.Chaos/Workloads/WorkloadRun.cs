using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>What a workload gets from its run.</summary>
/// <param name="RunId">A name that no other run has.</param>
/// <param name="ClientCount">The number of clients.</param>
/// <param name="Caller">Calls the code of the test.</param>
/// <param name="RequiresEveryClient">Whether each client must succeed again after a fault.</param>
/// <param name="SettleTimeout">How long a value that is missing at the end may take to appear.</param>
/// <param name="HideSecrets">Replaces the secrets of the topology in a text.</param>
internal sealed record WorkloadContext(
    string RunId,
    int ClientCount,
    OperationCaller Caller,
    bool RequiresEveryClient,
    TimeSpan SettleTimeout,
    Func<string, string> HideSecrets);

/// <summary>A workload during one run.</summary>
internal abstract class WorkloadRun
{
    /// <summary>The clock of the history.</summary>
    public abstract TimeSpan Elapsed { get; }

    /// <summary>Which kinds of operations have succeeded.</summary>
    public abstract WorkloadProgress Progress { get; }

    /// <summary>The <see cref="History{TInput, TOutput}"/>, whose type depends on the workload.</summary>
    public abstract object UntypedHistory { get; }

    /// <summary>Makes and records one operation.</summary>
    /// <returns>Whether it has succeeded.</returns>
    public abstract Task<bool> StepAsync(ChaosClient client, CancellationToken cancellationToken);

    /// <summary>Reads what has remained, after all faults and all other operations have ended.</summary>
    public abstract Task FinishAsync(FinalPhase phase);

    public abstract CheckResult Check(CheckLimits limits, CancellationToken cancellationToken);

    /// <summary>Returns the operations without their values.</summary>
    public abstract IEnumerable<OperationRecord> GetRecords();

    public abstract OperationSummary Summarize(int index, Func<string, string> hideSecrets);

    public abstract void WriteJsonLines(Stream stream, Func<string, string> hideSecrets);
}

/// <summary>A workload that keeps its operations in a history.</summary>
/// <param name="context">Its run.</param>
/// <param name="kinds">The kinds of operations that must succeed, in addition to those that it turns out to make.</param>
/// <param name="getKind">Returns the kind of an input.</param>
internal abstract class WorkloadRun<TInput, TOutput>(WorkloadContext context, IReadOnlyList<string> kinds, Func<TInput, string> getKind)
    : WorkloadRun
{
    public sealed override TimeSpan Elapsed => History.Elapsed;

    public sealed override WorkloadProgress Progress { get; } = new(kinds, context.RequiresEveryClient ? context.ClientCount : 0);

    public sealed override object UntypedHistory => History;

    protected History<TInput, TOutput> History { get; } = new();

    protected WorkloadContext Context => context;

    public sealed override IEnumerable<OperationRecord> GetRecords() =>
        History.Select(operation => ToRecord(operation, getKind(operation.Input)));

    public sealed override OperationSummary Summarize(int index, Func<string, string> hideSecrets) =>
        OperationSummary.Of(History[index], hideSecrets);

    public sealed override void WriteJsonLines(Stream stream, Func<string, string> hideSecrets) =>
        HistoryFile.Write(History, stream, hideSecrets);

    /// <summary>Makes and records an operation.</summary>
    /// <returns>Its index in the history; null when it has not succeeded.</returns>
    protected async Task<int?> CallAsync(
        ChaosClient client, TInput input, Func<CancellationToken, Task<TOutput>> invokeAsync, CancellationToken cancellationToken)
    {
        var index = await RecordAsync(client, input, invokeAsync, context.Caller.Timeout, cancellationToken).ConfigureAwait(false);
        return History[index].Outcome == OperationOutcome.Succeeded ? index : null;
    }

    /// <summary>Makes and records a last read, which may take longer than other operations.</summary>
    /// <returns>Its index in the history; null when it has not succeeded.</returns>
    protected async Task<int?> ReadLastAsync(
        FinalPhase phase, FinalReader reader, TInput input, Func<CancellationToken, Task<TOutput>> invokeAsync)
    {
        var index = await RecordAsync(reader.Client, input, invokeAsync, reader.Timeout, phase.CancellationToken).ConfigureAwait(false);
        reader.RecordAttempt(History[index].Error);
        return History[index].Outcome == OperationOutcome.Succeeded ? index : null;
    }

    private async Task<int> RecordAsync(
        ChaosClient client, TInput input, Func<CancellationToken, Task<TOutput>> invokeAsync, TimeSpan timeout, CancellationToken token)
    {
        var kind = getKind(input);
        Progress.Begin(kind);
        var index = await context.Caller.CallAsync(History, client.Number, input, invokeAsync, timeout, token).ConfigureAwait(false);
        Progress.End(ToRecord(History[index], kind));
        return index;
    }

    private static OperationRecord ToRecord(Operation<TInput, TOutput> operation, string kind) =>
        new(operation.Client, kind, operation.Outcome, operation.Start, operation.End, operation.Error);
}
