using Armadillo.Testing.Kits;
using Armadillo.Testing.Sweeps.Suites;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

/// <summary>What the report tells somebody who reviews the findings and their entries.</summary>
public sealed class ReviewTests : IDisposable
{
    private const string Signature = "WrongResponse with 422";

    private readonly string _directory = Directory.CreateTempSubdirectory().FullName;
    private readonly SuiteLedger _ledger = new(new ArmadilloOptions { Sweep = SweepKinds.Races });

    private string PagePath => Path.Combine(_directory, SuitePage.FileName);

    private string EntriesPath => Path.Combine(_directory, AcceptedFindings.FileName);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Findings_with_one_cause_are_one_finding_with_all_their_routes_and_entries()
    {
        string[] routes = ["POST /a", "POST /b", "POST /c"];
        Array.ForEach(routes, route => _ledger.Add(Found(route) with { Cause = "filter", Title = "error after <commit>" }));
        _ledger.Add(Found("POST /d"));
        _ledger.Add(Found("POST /d"));
        _ledger.Add(Passed("POST /e"));

        var report = Report();

        Assert.StartsWith("The sweep of the suite has 2 findings on 5 routes swept, of which 4 are affected", SuiteText.Summarize(report));
        Assert.Equal("race with its copy: error after <commit>", report.Rows[2].Remarks);
        Assert.Equal(routes, report.Findings[0].Findings.Select(finding => finding.Route));
        foreach (var text in new[] { SuiteText.Compose(report), SuiteText.ComposeMarkdown(report), SuitePage.Compose(report) })
        {
            Assert.Matches(@"(?s)one cause on 3 routes.*- POST /c.*Details of POST /a.*also accepts such a finding on every other", text);
            Assert.DoesNotContain("Details of POST /b", text, StringComparison.Ordinal);
        }

        Assert.Contains("<a href=\"#sweep-0\"><code>POST /c", SuitePage.Compose(report), StringComparison.Ordinal);
        Assert.DoesNotContain("<commit>", SuitePage.Compose(report), StringComparison.Ordinal);
    }

    [Fact]
    public void Findings_of_one_route_with_different_causes_or_signatures_stand_alone()
    {
        _ledger.Add(Found("POST /a") with { Cause = "one" });
        _ledger.Add(Found("POST /a") with { Cause = "other" });
        _ledger.Add(Found("POST /a") with { Verdict = RouteVerdict.WrongData, Findings = [new("POST /a", SweepKinds.Races, "WrongData")] });

        Assert.Equal([null, "one", "other"], Report().Findings.Select(finding => finding.Shown.Cause));
    }

    [Fact]
    public void An_entry_with_a_star_says_what_it_covers()
    {
        var accepted = Accept("*");
        accepted.Use(Finding("POST /a"));
        accepted.Use(Finding("POST /a"));
        accepted.Use(Finding("POST /b + POST /c"));

        Assert.EndsWith(
            "covers 2 findings on 3 routes: POST /a, POST /b + POST /c",
            Assert.Single(new SuiteReport(_ledger, accepted).ListEntryRemarks()));
    }

    [Fact]
    public void An_entry_with_a_star_is_no_longer_needed_only_if_all_its_routes_have_passed_or_are_gone()
    {
        _ledger.AddEndpoints(["POST /some/untested", "* /hooks/a"]);
        _ledger.Add(Passed("POST /some/fixed"));
        _ledger.Add(Passed("POST /all/fixed"));

        var entries = Report("post /ALL/*", "POST /gone/*", "POST /some/*", "POST /hooks/*", "*", "GET /*", "post /SOME/untested").Entries;

        Assert.Equal(["post /ALL/*", "POST /gone/*"], entries.Obsolete.Select(entry => entry.Route));
    }

    [Fact]
    public void A_run_of_some_routes_calls_no_entry_with_a_star_unneeded()
    {
        var ledger = new SuiteLedger(new ArmadilloOptions { Sweep = SweepKinds.Races, SweepRoutes = ["POST /a"] });
        ledger.AddEndpoints(["POST /a", "POST /b"]);
        ledger.Add(Passed("POST /a"));

        Assert.Empty(new SuiteReport(ledger, Accept("*")).Entries.Obsolete);
    }

    [Fact]
    public void A_released_entry_for_a_route_with_a_star_does_not_silently_accept_more()
    {
        var accepted = Accept("POST /orders/*");
        _ledger.Add(Passed("POST /orders/*"));
        accepted.Use(Finding("POST /orders/*"));
        Assert.Empty(new SuiteReport(_ledger, accepted).Entries.ListProblems());

        accepted.Use(Finding("POST /orders/export"));

        Assert.Contains("has also accepted a finding on POST /orders/export", new SuiteReport(_ledger, accepted).Entries.ListProblems()[0]);
    }

    [Fact]
    public void An_entry_without_a_reason_fails_a_run_that_has_no_finding()
    {
        File.WriteAllText(EntriesPath, $"[{AcceptedFindings.Format(Finding("POST /a") with { Reason = " " })}]");
        _ledger.Add(Passed("POST /a"));

        Assert.Matches("Entry 1 of .* has no reason", CreatePublisher([]).End(_ => { }));
    }

    [Fact]
    public async Task A_written_route_that_was_not_swept_fails_the_run_until_its_entry_has_a_reason()
    {
        _ledger.Add(Passed("POST /a"));
        LeaveOut("POST /files", GapKind.Request);
        var publisher = CreatePublisher([]);

        Assert.Matches("(?s)written through POST /files, .*: the reason.*\"NotSwept\"", publisher.End(_ => { }));
        await publisher.SaveUnsweptRoutesAsync();
        var written = await File.ReadAllTextAsync(EntriesPath);
        await File.WriteAllTextAsync(EntriesPath, written.Replace("\"\"", "\"Reviewed.\"", StringComparison.Ordinal));

        Assert.Null(CreatePublisher([]).End(_ => { }));
        Assert.Empty(new SuiteReport(_ledger, AcceptedFindings.Load(EntriesPath)).ListEntryRemarks());
        _ledger.Add(Passed("POST /files"));
        Assert.Single(new SuiteReport(_ledger, AcceptedFindings.Load(EntriesPath)).Entries.Obsolete);
    }

    [Fact]
    public void A_route_that_was_partly_swept_or_cut_off_by_the_time_limit_or_never_written_fails_no_run()
    {
        _ledger.Add(Passed("POST /partly"));
        LeaveOut("POST /partly", GapKind.Request);
        LeaveOut("POST /late", GapKind.TimeLimit);
        _ledger.AddEndpoints(["POST /untested", "POST /refused"]);
        _ledger.AddWithoutWrite("POST /refused", "409");

        Assert.Null(CreatePublisher([]).End(_ => { }));
    }

    [Fact]
    public async Task A_run_that_is_cut_off_leaves_its_entries_and_a_page_that_says_so()
    {
        await File.WriteAllTextAsync(PagePath, "An earlier run");
        await File.WriteAllTextAsync(EntriesPath, $"[{AcceptedFindings.Format(Finding("POST /gone") with { Reason = "R" })}]");
        var progress = new List<string>();
        var publisher = CreatePublisher(progress);
        var selection = new SweepSelection(_ledger) { Publisher = publisher };
        _ledger.AddEndpoints([SimulatedBank.Untested]);

        publisher.Begin();
        Assert.Matches("partial.*no new finding on 0 routes", await File.ReadAllTextAsync(PagePath));
        foreach (var route in new[] { SimulatedBank.Bonus, SimulatedBank.Comment })
        {
            var bank = new SimulatedBank(100);
            await new TestSelection(selection, new TestIdentity("1", "Test"), bank).AddAsync([bank.Record(new BankCall(route))]);
        }

        var page = await File.ReadAllTextAsync(PagePath);
        Assert.Matches("(?s)partial.*1 finding on 2 routes.*POST /bonus.*give this a reason", page);
        Assert.DoesNotMatch("DELETE /account|POST /gone", page);
        Assert.Equal(["POST /gone", SimulatedBank.Bonus], AcceptedFindings.Load(EntriesPath).Entries.Select(entry => entry.Route));
        Assert.Equal(
            ["Sweeping POST /bonus (so far: 0 routes, 0 findings)", "Sweeping POST /comment (so far: 1 route, 1 finding)"], progress);
    }

    private static AcceptedFinding Finding(string route) => new(route, SweepKinds.Races, Signature);

    private static RouteSweep Passed(string route) => new([route], SweepKinds.Races, RouteVerdict.Passed, "");

    private static RouteSweep Found(string route) =>
        new([route], SweepKinds.Races, RouteVerdict.WrongResponse, $"Details of {route}") { Findings = [Finding(route)] };

    private static AcceptedFindings Accept(params string[] routes) =>
        new(AcceptedFindings.FileName, [.. routes.Select(route => Finding(route) with { Reason = "Reviewed." })]);

    private void LeaveOut(string route, GapKind kind) =>
        _ledger.AddLeftOut(route, new SweepGap(kind, "the reason"), new TestIdentity("1", "Test"), hasWritten: true);

    private SuiteReport Report(params string[] acceptedRoutes) => new(_ledger, Accept(acceptedRoutes));

    private SuitePublisher CreatePublisher(List<string> progress)
    {
        var options = new ArmadilloOptions { SweepAcceptedFile = EntriesPath, SweepWriteEntries = true };
        var tests = Options.Create(new TestOptions { BundleDirectory = _directory });
        return new SuitePublisher(_ledger, options, tests) { WriteProgress = progress.Add, WriteReport = progress.Add };
    }
}
