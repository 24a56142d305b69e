namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>The run of a workload whose operations the test chooses.</summary>
internal sealed class CustomRun<TInput, TOutput>(
    WorkloadContext context,
    Func<ChaosClient, TInput> next,
    Func<ChaosClient, TInput, CancellationToken, Task<TOutput>> invoke,
    Func<TInput, string> getKind,
    IReadOnlyList<TInput> lastReads,
    Func<History<TInput, TOutput>, CheckLimits, CancellationToken, CheckResult> check)
    : WorkloadRun<TInput, TOutput>(context, kinds: [], getKind)
{
    public override async Task<bool> StepAsync(ChaosClient client, CancellationToken cancellationToken)
    {
        var input = next(client);
        return await CallAsync(client, input, token => invoke(client, input, token), cancellationToken).ConfigureAwait(false) is not null;
    }

    public override Task FinishAsync(FinalPhase phase) => phase.ReadWithEveryClientAsync(lastReads, async (reader, input) =>
        await ReadLastAsync(phase, reader, input, token => invoke(reader.Client, input, token)).ConfigureAwait(false) is not null);

    public override CheckResult Check(CheckLimits limits, CancellationToken cancellationToken) => check(History, limits, cancellationToken);
}
