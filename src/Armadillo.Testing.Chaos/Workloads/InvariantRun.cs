using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>The run of <see cref="Workload.Invariant"/>.</summary>
internal sealed class InvariantRun<TState>(
    WorkloadContext context,
    string description,
    Func<ChaosClient, CancellationToken, Task> change,
    Func<ChaosClient, CancellationToken, Task<TState>> read,
    Func<TState, bool> holds)
    : WorkloadRun<string, object?>(context, [Change, Read], static input => input)
{
    private const string Change = "change";
    private const string Read = "read";
    private const int MaxShownItems = 200;
    private const int MaxShownLength = 2000;

    public override async Task<bool> StepAsync(ChaosClient client, CancellationToken cancellationToken) => client.Random.Next(2) == 0
        ? await ReadAsync(client, cancellationToken).ConfigureAwait(false)
        : await CallAsync(client, Change, token => ChangeAsync(client, token), cancellationToken).ConfigureAwait(false) is not null;

    public override Task FinishAsync(FinalPhase phase) => phase.ReadWithEveryClientAsync([Read], async (reader, input) =>
        await ReadLastAsync(phase, reader, input, async token => await read(reader.Client, token).ConfigureAwait(false))
            .ConfigureAwait(false) is not null);

    /// <summary>The evidence is the first read that breaks the invariant, and the last one before it that does not.</summary>
    public override CheckResult Check(CheckLimits limits, CancellationToken cancellationToken)
    {
        var reads = Enumerable.Range(0, History.Count)
            .Where(index => History[index] is { Input: Read, Outcome: OperationOutcome.Succeeded })
            .OrderBy(index => History[index].End).Select(index => (Index: index, Problem: FindProblem(index))).ToList();
        var first = reads.FindIndex(entry => entry.Problem is not null);
        if (first < 0)
        {
            return CheckResult.Valid($"The invariant \"{description}\" holds in {ValueText.Count(reads.Count, Read)}.");
        }

        var brokenCount = reads.Count(entry => entry.Problem is not null);
        var summary = $"The invariant \"{description}\" is broken in {ValueText.Count(brokenCount, Read)}, "
            + $"{(reads[^1].Problem is null ? "but not in" : "including")} the last one.{reads[first].Problem} "
            + DescribeValue(reads[first].Index, first == 0 ? null : reads[first - 1].Index)
            + (first == 0 ? "The first wrong read:" : "The last correct read, and the first wrong one:");
        return CheckResult.Violated(summary, History, [.. reads[Math.Max(0, first - 1)..(first + 1)].Select(entry => entry.Index)])
            .WithAffected(reads.Where(entry => entry.Problem is not null).Select(entry => entry.Index));
    }

    /// <summary>Adds what the lines of the evidence cannot show of a large value.</summary>
    private string DescribeValue(int wrong, int? correct)
    {
        var value = History[wrong].Output;
        if (correct is { } index)
        {
            return ValueDifference.Describe(value, History[index].Output, Context.HideSecrets);
        }

        var text = ValueText.Format(value, MaxShownItems);
        if (text == ValueText.Shorten(ValueText.Format(value)))
        {
            return "";
        }

        return $"The value is {ValueText.Shorten(Context.HideSecrets(text), MaxShownLength)}. ";
    }

    /// <returns>Null when the invariant holds; otherwise what there is to add to the summary.</returns>
    private string? FindProblem(int index)
    {
        try
        {
            return holds((TState)History[index].Output!) ? null : "";
        }
        catch (Exception e)
        {
            return $" {e.GetType().Name}: {e.Message}";
        }
    }

    private async Task<bool> ReadAsync(ChaosClient client, CancellationToken cancellationToken) =>
        await CallAsync(client, Read, async token => await read(client, token).ConfigureAwait(false), cancellationToken)
            .ConfigureAwait(false) is not null;

    private async Task<object?> ChangeAsync(ChaosClient client, CancellationToken cancellationToken)
    {
        await change(client, cancellationToken).ConfigureAwait(false);
        return Acknowledgement.Instance;
    }
}
