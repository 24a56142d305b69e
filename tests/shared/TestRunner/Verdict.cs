namespace TestRunner;

/// <summary>Decides whether a run has passed, and prints its last lines.</summary>
internal sealed class Verdict
{
    private const int MostFlakyTests = 3;
    private const int ShownNames = 40;

    private readonly FileInfo _flakyFile;
    private readonly bool _allowsSkips;
    private readonly TextWriter _output;

    public Verdict(FileInfo flakyFile, bool allowsSkips, TextWriter output)
    {
        _flakyFile = flakyFile;
        _allowsSkips = allowsSkips;
        _output = output;

        // Before the tests start, so that an interrupted run does not leave the failures of an earlier one.
        flakyFile.Directory!.Create();
        flakyFile.Delete();
    }

    /// <summary>Prints the names of the failed and flaky tests, then the count.</summary>
    /// <param name="runs">The first run of each assembly.</param>
    /// <param name="flaky">The failures of the tests that have passed every rerun.</param>
    /// <returns>Whether the run has passed.</returns>
    public bool Report(IReadOnlyList<AssemblyRun> runs, IReadOnlyList<TestResult> flaky)
    {
        if (flaky.Count > 0)
        {
            File.WriteAllLines(_flakyFile.FullName, flaky.Select(failure => $"FLAKY {failure.Summary}\n{failure.Details}\n"));
        }

        // By reference: two assemblies can have tests with the same name and the same failure.
        var failed = runs.SelectMany(run => run[Outcome.Failed]).Except<TestResult>(flaky, ReferenceEqualityComparer.Instance).ToList();
        var skipped = runs.SelectMany(run => run[Outcome.Skipped]).ToList();
        List<string> aborted = [.. runs.Select(DescribeProblem).OfType<string>()];
        var toleratesFlaky = flaky.Count <= MostFlakyTests;
        var passedCount = runs.Sum(run => run[Outcome.Passed].Count) + (toleratesFlaky ? flaky.Count : 0);
        var failedCount = failed.Count + aborted.Count + (toleratesFlaky ? 0 : flaky.Count);

        if (!toleratesFlaky)
        {
            _output.WriteLine($"More than {MostFlakyTests} tests are flaky, so they count as failed.");
        }

        if (!_allowsSkips && skipped.Count > 0)
        {
            _output.WriteLine("Skipped tests are failures in CI.");
            Print([.. skipped.Select(result => $"SKIPPED {result.Summary}")]);
        }

        Print(aborted);
        Print([.. failed.Select(failure => $"FAILED {failure.Summary}")]);
        Print([.. flaky.Select(failure => $"FLAKY {failure.Summary}")]);
        _output.WriteLine($"{passedCount} passed, {failedCount} failed, {skipped.Count} skipped");
        return runs.Count > 0 && failedCount == 0 && (_allowsSkips || skipped.Count == 0);
    }

    private static string? DescribeProblem(AssemblyRun run)
    {
        if (run.Problem is { } problem)
        {
            return $"ABORTED {run.Name}: {problem}";
        }

        return run.Results.Count == 0 ? $"ABORTED {run.Name}: no test ran" : null;
    }

    private void Print(List<string> lines)
    {
        lines.Take(ShownNames).ToList().ForEach(_output.WriteLine);
        if (lines.Count > ShownNames)
        {
            _output.WriteLine($"… and {lines.Count - ShownNames} more");
        }
    }
}
