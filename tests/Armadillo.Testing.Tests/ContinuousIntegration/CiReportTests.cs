using Armadillo.Testing.ContinuousIntegration;

namespace Armadillo.Testing.Tests.ContinuousIntegration;

public sealed class CiReportTests : IDisposable
{
    private readonly string _summary = Path.GetTempFileName();
    private readonly List<string> _lines = [];

    public void Dispose() => File.Delete(_summary);

    [Fact]
    public void GitHub_gets_an_annotation_at_the_line_that_failed()
    {
        Create("GITHUB_ACTIONS").Annotate("Server crashed", new InvalidOperationException("100%\nsure, ::error::"), Throw(), typeof(CiReportTests), nameof(Throw));

        Assert.Matches(@"^::error file=tests/Armadillo\.Testing\.Tests/ContinuousIntegration/CiReportTests\.cs,line=\d+,title=Server crashed::100%25%0Asure, ::error::$", Assert.Single(_lines));
    }

    [Fact]
    public void Without_a_stack_the_annotation_is_at_the_test_method()
    {
        Create("GITHUB_ACTIONS").Annotate("a: title, b", new InvalidOperationException("first"), null, typeof(CiReportTests), nameof(Fail));

        Assert.Matches(@"^::error file=[^,]*CiReportTests\.cs,line=\d+,title=a%3A title%2C b::first$", Assert.Single(_lines));
    }

    [Fact]
    public void Tests_that_fail_for_the_same_reason_get_one_annotation()
    {
        var report = Create("GITHUB_ACTIONS");
        report.Annotate("Start failed", new InvalidOperationException("same"), null, typeof(CiReportTests), nameof(Throw));
        report.Annotate("Start failed", new InvalidOperationException("same"), null, typeof(CiReportTests), nameof(Fail));

        Assert.Single(_lines);
    }

    [Fact]
    public void A_finding_annotates_its_line_of_the_application_once()
    {
        var report = Create("GITHUB_ACTIONS");
        report.AnnotateFinding("Lost update of a.b: 1, not 2\nThe steps", new SourceLocation("/_/src/Votes.cs", 47));
        report.AnnotateFinding("Lost update of a.b: 1, not 2\nOther steps", new SourceLocation("/_/src/Votes.cs", 47));

        Assert.Equal(
            "::error file=src/Votes.cs,line=47,title=Lost update of a.b%3A 1%2C not 2::Lost update of a.b: 1, not 2%0AThe steps",
            Assert.Single(_lines));
    }

    [Fact]
    public void A_thrown_finding_is_annotated_only_if_a_test_fails_with_it()
    {
        var report = Create("GITHUB_ACTIONS");
        report.AddThrownFinding("Expected by its test", new SourceLocation("/_/Votes.cs", 1));
        report.AddThrownFinding("Write skew\nThe steps", new SourceLocation("/_/Duty.cs", 2));

        report.AnnotateThrownFindings(new AggregateException(new InvalidOperationException("Write skew\nThe steps")));

        Assert.StartsWith("::error file=Duty.cs,line=2,title=Write skew::", Assert.Single(_lines), StringComparison.Ordinal);
    }

    [Fact]
    public void GitHub_gets_a_summary_with_the_slowest_starts_first()
    {
        var report = Create("GITHUB_ACTIONS");
        report.AddStart("fast", "redis", TimeSpan.FromSeconds(0.5));
        report.AddStart("slow|er\n# x", "<b>", TimeSpan.FromSeconds(12));
        report.SetTestAssembly(typeof(CiReportTests));
        report.WriteSummary();

        Assert.Equal(
            "### Slowest starts in Armadillo\\.Testing\\.Tests\n\n| Topology | Server | Ready after |\n|---|---|---:|\n| slow\\|er \\# x | &lt;b\\> | 12.00 s |\n| fast | redis | 0.50 s |\n\n",
            File.ReadAllText(_summary));
        Assert.Empty(_lines);
    }

    [Fact]
    public void GitLab_gets_a_section_of_the_log()
    {
        var report = Create("GITLAB_CI");
        report.AddStart("single\e[0Ksection_end", "arangod", TimeSpan.FromSeconds(1));
        report.Annotate("Server crashed", new InvalidOperationException("no"), null, typeof(CiReportTests), null);
        report.SetTestAssembly(typeof(CiReportTests));
        report.WriteSummary();

        Assert.Matches(
            "^\e\\[0Ksection_start:\\d+:armadillo_armadillo_testing_tests\\[collapsed=true\\]\r\e\\[0KSlowest starts in Armadillo.Testing.Tests\n    1.00 s  single\\[0Ksection_end: arangod\n\e\\[0Ksection_end:\\d+:armadillo_armadillo_testing_tests\r\e\\[0K$",
            Assert.Single(_lines));
        Assert.Empty(File.ReadAllText(_summary));
    }

    [Fact]
    public void Anywhere_else_nothing_is_written()
    {
        var report = Create("CI");
        report.AddStart("single", "arangod", TimeSpan.FromSeconds(1));
        report.Annotate("Server crashed", new InvalidOperationException("no"), null, typeof(CiReportTests), null);
        report.SetTestAssembly(typeof(CiReportTests));
        report.WriteSummary();

        Assert.Empty(_lines);
        Assert.Empty(File.ReadAllText(_summary));
    }

    private static async Task Fail() => await Task.FromException(new InvalidOperationException());

    private static InvalidOperationException Throw() => Assert.Throws<InvalidOperationException>((Action)(() => throw new InvalidOperationException()));

    private CiReport Create(string service) => new(
        name => name == service ? "true" : name == "GITHUB_STEP_SUMMARY" ? _summary : name == "GITHUB_WORKSPACE" ? GetRoot() : null, _lines.Add, TimeProvider.System);

    private static string GetRoot([System.Runtime.CompilerServices.CallerFilePath] string path = "") => Path.GetFullPath(Path.Combine(path, "../../../.."));
}
