namespace TestRunner.Tests;

/// <summary>Checks the rules for reruns and the verdict, on results that need no test host.</summary>
public sealed class RerunTests : IDisposable
{
    private static readonly FileInfo _assembly = new("Shop.Tests.dll");

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("reruns-");
    private readonly Queue<AssemblyRun> _reruns = [];
    private readonly StringWriter _output = new();

    private FileInfo FlakyFile => new(Path.Combine(_directory.FullName, "flaky.txt"));

    private string[] Lines => _output.ToString().TrimEnd().Split('\n');

    public void Dispose()
    {
        _output.Dispose();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task A_run_without_failures_passes_and_forgets_earlier_flaky_tests()
    {
        await File.WriteAllTextAsync(FlakyFile.FullName, "FLAKY in an earlier run");

        Assert.True(await JudgeAsync(Run(Passed("A"), Passed("B"))));

        Assert.Equal(["2 passed, 0 failed, 0 skipped"], Lines);
        Assert.False(FlakyFile.Exists);
    }

    [Fact]
    public async Task Three_flaky_tests_are_tolerated()
    {
        PlanPassingReruns("A(1)", "A(2)", "A(3)");

        Assert.True(await JudgeAsync(Run(Failed("A(1)"), Failed("A(2)"), Failed("A(3)"), Passed("B"))));

        Assert.Equal(["FLAKY A(1): broken", "FLAKY A(2): broken", "FLAKY A(3): broken", "4 passed, 0 failed, 0 skipped"], Lines[^4..]);
    }

    [Fact]
    public async Task Four_flaky_tests_fail_the_run()
    {
        PlanPassingReruns("A(1)", "A(2)", "A(3)");
        PlanPassingReruns("B");

        Assert.False(await JudgeAsync(Run(Failed("A(1)"), Failed("A(2)"), Failed("A(3)"), Failed("B"), Passed("C"))));

        Assert.Equal("More than 3 tests are flaky, so they count as failed.", Lines[^6]);
        Assert.All(Lines[^5..^1], line => Assert.StartsWith("FLAKY ", line, StringComparison.Ordinal));
        Assert.Equal("1 passed, 4 failed, 0 skipped", Lines[^1]);
    }

    [Fact]
    public async Task A_test_that_fails_its_last_rerun_fails_the_run_and_is_named_before_the_flaky_ones()
    {
        PlanPassingReruns("A");
        Plan(Run(Passed("B")), Run(Passed("B")), Run(Failed("B")));

        Assert.False(await JudgeAsync(Run(Failed("A"), Failed("B"))));

        Assert.Equal(["FAILED B: broken", "FLAKY A: broken", "1 passed, 1 failed, 0 skipped"], Lines[^3..]);
    }

    [Fact]
    public async Task A_rerun_that_skips_the_test_fails_the_run()
    {
        Plan(Run(CreateResult("A", Outcome.Skipped)));

        Assert.False(await JudgeAsync(Run(Failed("A"))));

        Assert.Equal(["Rerun 1 of 3 of A: did not run A", "FAILED A: broken", "0 passed, 1 failed, 0 skipped"], Lines);
    }

    [Fact]
    public async Task An_aborted_rerun_fails_the_run_although_the_test_has_passed_in_it()
    {
        Plan(Run(Passed("A")) with { Problem = "the test host crashed" });

        Assert.False(await JudgeAsync(Run(Failed("A"))));

        Assert.Equal("Rerun 1 of 3 of A: aborted", Lines[0]);
        Assert.Equal(["FAILED A: broken", "0 passed, 1 failed, 0 skipped"], Lines[^2..]);
    }

    [Fact]
    public async Task A_problem_outside_the_tests_fails_the_run_although_the_failed_test_is_flaky()
    {
        PlanPassingReruns("A");

        Assert.False(await JudgeAsync(Run(Failed("A")) with { Problem = "the test host crashed" }));

        Assert.Equal(["ABORTED Shop.Tests: the test host crashed", "FLAKY A: broken", "1 passed, 1 failed, 0 skipped"], Lines[^3..]);
    }

    [Fact]
    public async Task Nothing_is_rerun_after_more_than_ten_failures()
    {
        Assert.False(await JudgeAsync(Run([.. Enumerable.Range(1, 11).Select(number => Failed($"T{number}"))])));

        Assert.Equal("More than 10 tests failed, so none is rerun.", Lines[0]);
        Assert.Equal("0 passed, 11 failed, 0 skipped", Lines[^1]);
    }

    [Fact]
    public async Task An_assembly_without_a_selected_test_fails_the_run()
    {
        Assert.False(await JudgeAsync(Run()));

        Assert.Equal(["ABORTED Shop.Tests: no test ran", "0 passed, 1 failed, 0 skipped"], Lines);
    }

    [Fact]
    public void A_skipped_test_fails_no_run_outside_of_CI() =>
        Assert.True(new Verdict(FlakyFile, allowsSkips: true, _output).Report([Run(CreateResult("A", Outcome.Skipped))], flaky: []));

    private static TestResult Passed(string name) => CreateResult(name, Outcome.Passed);

    private static TestResult Failed(string name) => CreateResult(name, Outcome.Failed) with { Message = "broken" };

    private static TestResult CreateResult(string name, Outcome outcome) =>
        new(name, Method: name.Split('(')[0], outcome, Message: "", StackTrace: "", Output: "");

    private static AssemblyRun Run(params TestResult[] results) => new(_assembly, results, Problem: null, Log: [], TimeSpan.Zero);

    private void Plan(params AssemblyRun[] reruns) => Array.ForEach(reruns, _reruns.Enqueue);

    private void PlanPassingReruns(params string[] rows)
    {
        var rerun = Run([.. rows.Select(Passed)]);
        Plan(rerun, rerun, rerun);
    }

    /// <summary>Makes the planned reruns, and returns whether the run has passed.</summary>
    private async Task<bool> JudgeAsync(AssemblyRun run)
    {
        var verdict = new Verdict(FlakyFile, allowsSkips: false, _output);
        var flaky = await new Reruns((_, _) => Task.FromResult(_reruns.Dequeue()), _output).FindFlakyAsync([run]);
        Assert.Empty(_reruns);
        return verdict.Report([run], flaky);
    }
}
