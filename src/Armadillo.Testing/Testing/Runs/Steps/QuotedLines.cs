using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Runs;

/// <summary>Knows which log lines the exceptions of a failed test show, so that its output does not repeat them.</summary>
/// <param name="topology">The topology whose lines are meant.</param>
/// <param name="failures">The exceptions that the test framework prints.</param>
internal sealed class QuotedLines(Topology topology, IReadOnlyList<Exception> failures)
{
    private const string QuotePrefix = "    | ";

    /// <summary>Returns the lines of an instance that no exception shows.</summary>
    public IReadOnlyList<LogLine> RemoveFrom(IReadOnlyList<LogLine> lines, Instance instance)
    {
        var crashes = failures.OfType<InstanceCrashedException>().Where(e => e.Report.Directory == instance.Directories.Root).ToList();
        var quotes = crashes.DistinctBy(e => e.Report).SelectMany(e => Split(e.Message)).Concat(FindInTimeouts(instance))
            .Where(IsQuote).Select(line => line[QuotePrefix.Length..]).ToList();
        var omitsFrames = crashes.Exists(e => PrintedBacktrace.IsRepeatedIn(e.Report));

        // From the end, where the quotes come from. An earlier line with the same text stays.
        var rest = lines.Reverse()
            .Where(line => !quotes.Remove(line.Text) && !(omitsFrames && PrintedBacktrace.IsFrame(line.Text))).Reverse().ToList();

        // Blank lines have separated what is gone.
        return rest.Count == lines.Count ? lines : rest.FindAll(line => !string.IsNullOrWhiteSpace(line.Text));
    }

    private static string[] Split(string message) => message.ReplaceLineEndings("\n").Split('\n');

    private static bool IsQuote(string line) => line.StartsWith(QuotePrefix, StringComparison.Ordinal);

    /// <summary>Only the directory in its message tells which topology a timeout is about.</summary>
    private IEnumerable<string> FindInTimeouts(Instance instance) => failures.OfType<WaitTimeoutException>().Distinct()
        .Where(e => e.Message.EndsWith(topology.Workspace.Directory, StringComparison.Ordinal))
        .SelectMany(e => Split(e.Message).SkipWhile(line => line != $"  last log lines of {instance.Name}:").Skip(1).TakeWhile(IsQuote));
}
