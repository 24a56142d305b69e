using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Chaos.Reports;

namespace Armadillo.Testing.Chaos;

/// <summary>The result of a chaos run, with its faults and findings.</summary>
public sealed record ChaosReport
{
    internal ChaosReport()
    {
    }

    /// <summary>The verdict of the run.</summary>
    public ChaosVerdict Verdict { get; internal init; }

    /// <summary>The reason for the verdict.</summary>
    public string Summary { get; internal init; } = "";

    /// <summary>The seed of the run's schedule.</summary>
    public int Seed { get; internal init; }

    /// <summary>The value of the environment variable <c>ARMADILLO_CHAOS_SEED</c> that repeats these faults.</summary>
    public string Replay { get; internal init; } = "";

    /// <summary>The faults, in their order.</summary>
    public IReadOnlyList<ChaosFault> Faults { get; internal init; } = [];

    /// <summary>The number of operations that have succeeded.</summary>
    public int SucceededCount { get; internal init; }

    /// <summary>The number of operations that are known to have had no effect.</summary>
    public int FailedCount { get; internal init; }

    /// <summary>The number of operations whose outcome is unknown.</summary>
    public int UnknownCount { get; internal init; }

    /// <summary>The operations that show a violation, a line each. The last one has the output that is wrong.</summary>
    public IReadOnlyList<string> Evidence => ReportText.DescribeEvidence(this);

    /// <summary>The file with the history as JSON Lines, or <see langword="null"/> when it was not saved.</summary>
    public string? HistoryPath { get; internal init; }

    /// <summary>The HTML file that draws the history, or <see langword="null"/> when it was not saved.</summary>
    public string? PagePath { get; internal init; }

    internal IReadOnlyList<OperationSummary> EvidenceOperations { get; init; } = [];

    /// <summary>The most common error of the operations; null when there was none.</summary>
    internal string? CommonError { get; init; }

    /// <summary>Sentences about coverage, shrinking and saving.</summary>
    internal IReadOnlyList<string> Remarks { get; init; } = [];

    // Set by the run, which is the only creator of reports.
    internal RunRecording Recording { get; init; } = null!;

    /// <summary>Returns the operations of the run, whatever its verdict. Unlike a saved history, they may contain secrets.</summary>
    /// <remarks>
    /// <list type="table">
    /// <listheader><term>Workload</term> <description>Behavior</description></listheader>
    /// <item><term><c>Register</c></term> <description>Input: <c>RegisterCommand</c>. Output: <c>RegisterResult</c>.</description></item>
    /// <item>
    /// <term><c>Set</c></term> <description>Input: <c>ChaosSetCommand</c>. Output: <c>object</c>; a <c>string[]</c> for a
    /// read.</description>
    /// </item>
    /// <item>
    /// <term><c>Queue</c>, <c>QueueConsumer</c></term> <description>Input: <c>ChaosQueueCommand</c>. Output: <c>object</c>; the ID for a
    /// delivery, a <c>string[]</c> for a read.</description>
    /// </item>
    /// <item>
    /// <term><c>Transactions</c></term> <description>Input: <c>ListAppendStep[]</c>. Output: <c>ListAppendStep[]</c>.</description>
    /// </item>
    /// <item>
    /// <term><c>Invariant</c></term> <description>Input: <c>string</c>. Output: <c>object</c>; your value for a read.</description>
    /// </item>
    /// </list>
    /// </remarks>
    /// <typeparam name="TInput">The input of the workload's operations.</typeparam>
    /// <typeparam name="TOutput">Their output.</typeparam>
    /// <exception cref="InvalidOperationException">The operations have other types; the message names them.</exception>
    public History<TInput, TOutput> GetHistory<TInput, TOutput>()
    {
        HistoryTypes.Require<TInput, TOutput>(Recording.History.GetType());
        return (History<TInput, TOutput>)Recording.History;
    }

    /// <summary>Writes <c>history.jsonl</c> and <c>history.html</c>. A run that does not pass writes them automatically.</summary>
    /// <remarks>
    /// A run that does not pass saves its files in a folder <c>chaos-run-N</c>, both in the topology's directory and in the failure bundle.
    /// </remarks>
    /// <param name="directory">The directory, which is created if it is missing. Existing files with these names are replaced.</param>
    /// <returns>This report with the paths of the files.</returns>
    public ChaosReport SaveHistory(string directory)
    {
        ArgumentException.ThrowIfNullOrEmpty(directory);
        directory = Directory.CreateDirectory(directory).FullName;
        var saved = this with
        {
            HistoryPath = Path.Combine(directory, "history.jsonl"),
            PagePath = Path.Combine(directory, "history.html"),
        };
        using (var file = File.Create(saved.HistoryPath))
        {
            Recording.WriteJsonLines(file);
        }

        HistoryPage.Write(saved.PagePath, this);
        return saved;
    }

    /// <summary>Returns the verdict with its evidence, the faults, and how to repeat them.</summary>
    public override string ToString() => ReportText.Compose(this);
}
