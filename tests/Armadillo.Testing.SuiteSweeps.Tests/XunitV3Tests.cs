namespace Armadillo.Testing.SuiteSweeps.Tests;

public sealed class XunitV3Run() : SweptRun(XunitV3, "races")
{
    protected override string Filter =>
        "FullyQualifiedName!~Scenarios.Habits&FullyQualifiedName!~Has_one_bug_behind_another&FullyQualifiedName!~.LateAddress.";
}

public sealed class LateAddressRun() : SweptRun(XunitV3, "races")
{
    protected override string Filter => "FullyQualifiedName~.LateAddress.";
}

public sealed class LateAddressTests(LateAddressRun run) : IClassFixture<LateAddressRun>
{
    [Fact]
    public void Among_parallel_tests_a_request_belongs_to_the_one_that_has_built_its_application() =>
        Assert.Equal(["passed | POST /accounts"], run.Rows);
}

/// <summary>Sweeps an xUnit v3 suite with parallel classes on three kinds of server.</summary>
public sealed class XunitV3Tests(XunitV3Run run) : IClassFixture<XunitV3Run>
{
    [Theory]
    [InlineData("POST /pg/login")]
    [InlineData("GET /maria/visit")]
    [InlineData("GET /foreign/visit")]
    [InlineData("POST /gap/count")]
    public void A_race_is_found_from_the_data_before_its_request(string route) =>
        AssertRowBeginsWith($"wrong data | {route} | race with its copy");

    [Fact]
    public void A_race_in_late_work_is_found_although_an_earlier_request_of_the_route_had_none() =>
        AssertRowBeginsWith("wrong data | POST /late/votes | race with its copy");

    [Fact]
    public void A_race_in_late_work_is_found_although_the_other_request_cancels_that_work_if_it_follows_at_once() =>
        AssertRowBeginsWith("wrong data | POST /late/payment + PUT /late/address | race of two requests");

    [Fact]
    public void A_row_names_the_kind_of_its_finding() =>
        Assert.Contains("wrong data | GET /maria/visit | race with its copy: lost update of accounts.logins", run.Rows);

    [Fact]
    public void A_request_that_cannot_be_replayed_is_listed_with_the_reason()
    {
        Assert.Contains("not swept | POST /pg/confirm | it got 200, and its copy 404", run.Rows);
        Assert.Contains("not swept | POST /pg/watch | it is a stream", run.Rows);
    }

    [Theory]
    [InlineData("partly swept | POST /gap/gift | its copy does not send UPDATE counters")]
    [InlineData("not swept | GET /gap/wait | it was still running when its test went on")]
    [InlineData("not swept | POST /gap/deadlock | its test has set a failure point")]
    [InlineData("passed | GET /gap/track")]
    [InlineData("not swept | POST /gap/memory | it wrote nothing to an observed server")]
    [InlineData("wrong data | PUT /gap/a/{id} + PUT /gap/b/{id} | race of two requests")]
    public void No_request_is_left_out_silently(string row) => AssertRowBeginsWith(row);

    [Theory]
    [InlineData("wrong data | GET /pair/sign + PUT /pair/shelf | race of two requests")]
    [InlineData("wrong data | DELETE /pair/shelf + POST /pair/items | race of two requests")]
    [InlineData("passed | POST /pair/take")]
    public void Requests_are_swept_across_fixtures_when_refused_and_when_sent_at_once(string row) => AssertRowBeginsWith(row);

    [Fact]
    public void A_mail_that_a_race_sends_twice_to_a_fake_is_found()
    {
        AssertRowBeginsWith("wrong data | POST /guests/invite | race with its copy");
        Assert.Contains("SendEmailAsync to IEmailSender has a request too many", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_response_that_mixes_old_and_new_data_is_found() =>
        AssertRowBeginsWith("wrong response | GET /guests + POST /guests/invite | race of two requests (a warning): read skew");

    [Fact]
    public void A_later_test_gets_no_data_of_a_sweep() =>
        Assert.Equal(["Failed", "Passed"], run.GetOutcomes("OnMariaDb.Visits").Order(StringComparer.Ordinal));

    [Fact]
    public void A_password_of_a_request_stays_out_of_the_report_although_the_application_stores_it()
    {
        var report = run.Output[run.Output.IndexOf("The sweep of the suite has", StringComparison.Ordinal)..];

        Assert.Contains("INSERT INTO sessions", report, StringComparison.Ordinal);
        Assert.DoesNotContain("Quartz", report + run.Page + File.ReadAllText(run.SummaryPath), StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_that_fails_by_itself_fails_unless_replays_have_called_its_fake()
    {
        Assert.Equal(1, run.ExitCode);
        Assert.Equal("Failed", run["OnPostgres.Fails_by_itself"].Outcome);
        Assert.Equal("NotExecuted", run["Invitations.Counts_the_mails_after_the_stop"].Outcome);
    }

    [Fact]
    public void A_written_route_that_was_not_swept_gets_an_entry_to_accept_it()
    {
        Assert.Contains("""{"route":"POST /pg/confirm","sweep":"all","finding":"NotSwept",""", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("written through POST /gap/memory", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_that_fails_by_itself_still_fails_for_its_finding()
    {
        Assert.Equal("Failed", run["Pairs.Adds_to_a_shelf_that_is_gone"].Outcome);
        Assert.Contains("wrong data: DELETE /pair/shelf + POST /pair/items", run.Output, StringComparison.Ordinal);
    }

    private void AssertRowBeginsWith(string start) =>
        Assert.True(run.Rows.Exists(row => row.StartsWith(start, StringComparison.Ordinal)), run.Output);
}
