namespace TestRunner;

/// <summary>Tells flaky tests from broken ones by running each failed test alone.</summary>
/// <param name="runAloneAsync">Runs the tests of one method of an assembly.</param>
/// <param name="output">Receives a line for each rerun.</param>
internal sealed class Reruns(Func<FileInfo, string, Task<AssemblyRun>> runAloneAsync, TextWriter output)
{
    private const int Count = 3;

    /// <summary>With more failures the run is lost in any case, and reruns would only delay its end.</summary>
    private const int MostFailures = 10;

    /// <summary>Returns the failures of the tests that pass every rerun.</summary>
    public async Task<IReadOnlyList<TestResult>> FindFlakyAsync(IReadOnlyList<AssemblyRun> runs)
    {
        if (runs.Sum(run => run[Outcome.Failed].Count) > MostFailures)
        {
            await output.WriteLineAsync($"More than {MostFailures} tests failed, so none is rerun.");
            return [];
        }

        var flaky = new List<TestResult>();
        foreach (var run in runs)
        {
            // A filter cannot select every row of a theory by itself, so the rows are rerun together.
            foreach (var failures in run[Outcome.Failed].GroupBy(failure => failure.Method))
            {
                if (await PassesEveryRerunAsync(run.Assembly, failures))
                {
                    flaky.AddRange(failures);
                }
            }
        }

        return flaky;
    }

    private async Task<bool> PassesEveryRerunAsync(FileInfo assembly, IGrouping<string, TestResult> failures)
    {
        for (var number = 1; number <= Count; number++)
        {
            var rerun = await runAloneAsync(assembly, failures.Key);
            var problem = FindProblem(rerun, failures);
            var summary = $"Rerun {number} of {Count} of {failures.Key}: {problem ?? "passed"}";
            await output.WriteLineAsync(string.Join('\n', [summary, .. rerun.DescribeFailures()]));
            if (problem is not null)
            {
                return false;
            }
        }

        return true;
    }

    private static string? FindProblem(AssemblyRun rerun, IEnumerable<TestResult> failures)
    {
        if (rerun.Problem is not null)
        {
            return "aborted";
        }

        if (rerun[Outcome.Failed].Count > 0)
        {
            return "failed again";
        }

        // The test platform reports success when its filter matches nothing.
        if (rerun.Results.Count == 0)
        {
            return "selected no test";
        }

        var missing = failures.Select(failure => failure.Name).Except(rerun[Outcome.Passed].Select(result => result.Name)).FirstOrDefault();
        return missing is null ? null : $"did not run {missing}";
    }
}
