namespace Armadillo.Testing.SuiteSweeps.Tests;

/// <summary>Reviews the findings of a route with several bugs, as a team does.</summary>
public sealed class ReviewTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task The_entries_that_the_first_run_writes_make_the_second_pass_once_they_have_reasons()
    {
        var path = Path.Combine(_directory, "accepted.json");

        var first = await RunAsync(path);
        Assert.True(first.ExitCode == 2, first.Output);
        var written = await File.ReadAllTextAsync(path);
        Assert.Matches("\"races\".*counters differs in a\"", written);
        Assert.Matches("\"races\".*counters differs in b\"", written);
        Assert.Contains("\"lost-responses\"", written, StringComparison.Ordinal);

        var reviewed = written.Replace("\"reason\":\"\"", "\"reason\":\"Reviewed.\"", StringComparison.Ordinal);
        await File.WriteAllTextAsync(path, reviewed);
        var second = await RunAsync(path);

        Assert.True(second.ExitCode == 0, second.Output);
        Assert.StartsWith("accepted | POST /gap/either", Assert.Single(second.Rows), StringComparison.Ordinal);
        Assert.DoesNotContain("These entries", second.Output, StringComparison.Ordinal);
        Assert.Equal(reviewed, await File.ReadAllTextAsync(path));
    }

    private static async Task<SweptRun> RunAsync(string path)
    {
        var run = new WritingRun(path);
        try
        {
            await run.InitializeAsync();
            return run;
        }
        finally
        {
            await run.DisposeAsync();
        }
    }

    private sealed class WritingRun(string path) : ProgramRun("races,lost-responses", "*.Has_one_bug_behind_another")
    {
        protected override string Routes => "POST /gap/either";

        protected override IReadOnlyDictionary<string, string> Variables => new Dictionary<string, string>(base.Variables)
        {
            ["ARMADILLO_SWEEP_ACCEPTED_FILE"] = path,
            ["ARMADILLO_SWEEP_WRITE_ENTRIES"] = "true",
        };
    }
}
