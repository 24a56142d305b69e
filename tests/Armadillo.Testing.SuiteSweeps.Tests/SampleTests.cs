using System.Text.RegularExpressions;
using Armadillo.Testing.Commands;

namespace Armadillo.Testing.SuiteSweeps.Tests;

public sealed class SampleRun() : SweptRun(Sample, "races,lost-responses")
{
    /// <summary>The first entry is for a lesser finding on a route with a bug, and the second for a correct route.</summary>
    protected override string Accepted => """
        [
          { "route": "POST /orders", "sweep": "lost-responses", "finding": "WrongResponse with 409", "reason": "Only a status." },
          { "route": "POST /members", "sweep": "races", "finding": "ServerError with 201 and 500", "reason": "A double click." },
          { "route": "POST /gone", "sweep": "races", "finding": "ServerError with 201 and 500", "reason": "An old route." },
        ]
        """;
}

/// <summary>Sweeps the sample, an xUnit v2 suite with two parallel classes.</summary>
public sealed partial class SampleTests(SampleRun run) : IClassFixture<SampleRun>
{
    [Fact]
    public void The_planted_bugs_are_reported_first_and_nothing_on_the_correct_routes()
    {
        Assert.True(run.ExitCode == 1, run.Output);
        Assert.Equal(
            [
                "wrong data | PUT /members/{id}/name + PUT /members/{id}/newsletter | race of two requests: lost update of members.name",
                "wrong data | POST /orders | lost response: write to orders that a retry repeats",
                "wrong data | POST /vouchers/{code}/redeem | race with its copy: check before an update of vouchers",
                "passed | POST /courses/{id}/bookings",
                "passed | POST /courses/{id}/bookings + POST /courses/{id}/bookings",
                "passed | POST /courses/{id}/bookings + POST /members",
                "passed | POST /members | tolerated UnsentCall",
                "passed | POST /members + POST /members",
                "passed | PUT /members/{id}/name",
                "passed | PUT /members/{id}/newsletter",
                "passed | POST /orders + POST /orders/{id}/cancel",
                "passed | POST /orders + POST /orders/{id}/ship",
                "passed | POST /orders/{id}/cancel",
                "passed | POST /orders/{id}/cancel + POST /orders/{id}/ship",
                "passed | POST /orders/{id}/ship",
                "partly swept | POST /members + POST /vouchers/{code}/redeem | not covered: whether the ids of new rows",
                "not swept | DELETE /members/{id} | each request to it got an error and wrote nothing",
            ],
            run.Rows.Select(row => RemoveChance(row).Split(" in credits ")[0]));
    }

    [Fact]
    public void The_manual_shows_an_excerpt_of_this_report()
    {
        var page = File.ReadAllText(Path.Combine(Checkout.Root, "docs", "sweeps", "suite-sweep.md"));

        ShownOutput.AssertIsPartOf(run.Output, page.Split("```text\n")[1].Split("```")[0]);
    }

    [Theory]
    [InlineData("Lost update of members.name in PUT", "Members.cs", "UPDATE members SET name = $2, wants_newsletter")]
    [InlineData("Check before an update of vouchers in POST", "Sales.cs", "db.QueryAsync(Redeem")]
    [InlineData("Write to orders that a retry repeats in POST", "Sales.cs", "row = await db.QueryAsync(Insert")]
    public void A_finding_shows_and_annotates_the_line_that_does_the_harm(string headline, string file, string code)
    {
        var source = File.ReadAllLines(Path.Combine(Checkout.Root, "samples/SuiteSweep/Club.Web", file));
        var line = Array.FindLastIndex(source, text => text.Contains(code, StringComparison.Ordinal)) + 1;

        Assert.Matches($@"(?m)^::error file=\S*Club\.Web/{file},line={line},title={headline}", run.Output);
        Assert.Matches($@"(?s)\n{headline}((?!Fix: ).)*{file}:{line} › Database\.cs:\d+\s", run.Output);
        Assert.Contains($"<mark>{line,5}  {System.Net.WebUtility.HtmlEncode(source[line - 1])}</mark>", run.Page, StringComparison.Ordinal);
    }

    [Fact]
    public void The_page_marks_the_wrong_column_of_a_race_and_has_its_requests_side_by_side() => Assert.Matches(
        """(?s)<mark>name=Annie</mark>.*<table class="race">\n<tr><th>A</th><th>B</th>\n<tr><td><td class="step"><i>Members""", run.Page);

    [Fact]
    public void A_diagram_calls_the_application_by_its_name() =>
        Assert.Matches(@"(?s)class=""name""[^>]*>Club\.Web<.*Club\.Web loses its connection", run.Page);

    [Fact]
    public void Only_the_tests_that_have_reached_a_finding_fail() =>
        Assert.Equal(3, run.Results.Values.Count(result => result.Outcome == "Failed"));

    [Fact]
    public void A_finding_has_its_order_its_test_and_its_replay()
    {
        Assert.Matches(
            @"(?s)race with its copy: POST /vouchers.*order ABBA.* │ .*written to credits.*Reached by: Club\.Tests\.SalesTests",
            run.Output);
        Assert.Contains("Replay: ARMADILLO_SWEEP=races ARMADILLO_SWEEP_ROUTES='POST /vouchers/{code}/redeem' dotnet test", run.Output);
        Assert.Single(run.Output.Split('\n'), line => line.StartsWith("Calls to mocks that return a value", StringComparison.Ordinal));
    }

    [Fact]
    public void The_page_and_the_summary_of_the_CI_have_the_same_findings()
    {
        Assert.Matches("(?s)3 findings on 8 routes.*POST /orders.*class=\"diagram\"", run.Page);
        Assert.Matches(
            @"(?s)3 findings on 8 routes.*\| wrong data \| POST \\/orders \|.*    Reached by", File.ReadAllText(run.SummaryPath));
    }

    [Fact]
    public void Entries_that_are_no_longer_needed_are_reported() =>
        Assert.Matches(@"no longer needed:\n.*POST /members.*\n.*POST /gone.*\n\n.*were not checked.*\n.*POST /orders", run.Output);

    /// <summary>
    /// Shortens the tolerances to their names. In a free run, two members may get their ids, times and mails in opposite orders.
    /// </summary>
    private static string RemoveChance(string row)
    {
        var names = Tolerance().Matches(row).Select(match => match.Groups[1].Value)
            .Where(name => !name.EndsWith("Order", StringComparison.Ordinal));
        return Tolerated().Replace(row, "") + string.Concat(names.Select(name => $" | tolerated {name}"));
    }

    [GeneratedRegex(@"(?<=tolerated: .*)\((\w+)\)")]
    private static partial Regex Tolerance();

    [GeneratedRegex(@"( \| (\(also: )?|; )tolerated: .*")]
    private static partial Regex Tolerated();
}
