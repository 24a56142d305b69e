namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>The run of <see cref="Workload.Linearizable"/>.</summary>
internal sealed class ModelRun<TState, TInput, TOutput>(
    WorkloadContext context,
    Model<TState, TInput, TOutput> model,
    Func<ChaosClient, TInput> next,
    Func<ChaosClient, TInput, CancellationToken, Task<TOutput>> invoke,
    Func<TInput, string> getKind)
    : WorkloadRun<TInput, TOutput>(context, kinds: [], getKind)
{
    public override async Task<bool> StepAsync(ChaosClient client, CancellationToken cancellationToken)
    {
        var input = next(client);
        return await CallAsync(client, input, token => invoke(client, input, token), cancellationToken).ConfigureAwait(false) is not null;
    }

    /// <summary>Nothing says which input is a read. The clients have made operations of each kind after the last fault.</summary>
    public override Task FinishAsync(RetryAsync retryAsync) => Task.CompletedTask;

    public override CheckResult Check(CheckLimits limits, CancellationToken cancellationToken) =>
        Linearizability.Check(History, model, limits, cancellationToken);
}
