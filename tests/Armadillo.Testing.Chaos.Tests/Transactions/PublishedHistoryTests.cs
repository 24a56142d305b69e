using System.Globalization;
using System.Text.RegularExpressions;
using static Armadillo.Testing.Chaos.IsolationGuarantee;

namespace Armadillo.Testing.Chaos.Tests.Transactions;

/// <summary>Compares verdicts with those that jepsen-io/elle and ligurio/elle-cli publish in their tests.</summary>
public sealed partial class PublishedHistoryTests
{
    [ConformanceTheory(OptionalFile = "list-append/paper-example.edn")]
    [InlineData("paper-example.edn", SnapshotIsolation)]
    [InlineData("si-without-g-single.edn", Serializable)]
    [InlineData("list-append-gh-30.edn", Serializable)]
    [InlineData("huge-scc.edn", StrictSerializable)]
    public void A_history_violates_its_published_level_and_no_weaker_one(string name, IsolationGuarantee level)
    {
        var history = Read(ConformanceData.GetPath($"list-append/{name}"));

        Assert.All(Enum.GetValues<IsolationGuarantee>(), other =>
            Assert.Equal(other >= level ? Verdict.Violated : Verdict.Valid, ListAppendChecker.Check(history, other).Verdict));
    }

    /// <summary>Reads a file with one event on each line, whose number is its time.</summary>
    private static List<TransactionOperation> Read(string path)
    {
        List<TransactionOperation> history = [];
        Dictionary<string, int> open = [];
        foreach (var (time, line) in File.ReadLines(path).Index().Where(line => Step().IsMatch(line.Item)))
        {
            var process = Process().Match(line).Value;
            ListAppendStep[] steps = [.. Step().Matches(line).Select(ParseStep)];
            if (line.Contains(":invoke", StringComparison.Ordinal))
            {
                open[process] = history.Count;
                history.Add(TransactionHistories.Create(steps, OperationOutcome.Unknown, time, time));
            }
            else if (!line.Contains(":info", StringComparison.Ordinal))
            {
                var outcome = line.Contains(":ok", StringComparison.Ordinal) ? OperationOutcome.Succeeded : OperationOutcome.Failed;
                var start = (int)history[open[process]].Start.TotalMilliseconds;
                history[open[process]] = TransactionHistories.Create(steps, outcome, start, time);
            }
        }

        return history;
    }

    private static ListAppendStep ParseStep(Match step)
    {
        int[] values = [.. step.Groups["value"].Captures.Select(value => int.Parse(value.Value, CultureInfo.InvariantCulture))];
        var key = step.Groups["key"].Value;
        return step.Groups["action"].Value == "append" ? ListAppendStep.Append(key, values[0]) : ListAppendStep.Read(key, values);
    }

    [GeneratedRegex(@":(?<action>append|r) (?<key>\d+) \[?(?: *(?<value>\d+))*")]
    private static partial Regex Step();

    [GeneratedRegex(@":process \d+")]
    private static partial Regex Process();
}
