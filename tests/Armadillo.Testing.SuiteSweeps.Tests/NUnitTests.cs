namespace Armadillo.Testing.SuiteSweeps.Tests;

public sealed class AcceptingRun() : SweptRun(NUnit, "Races")
{
    protected override string Filter => "Name!=Fails_by_itself";

    protected override string Accepted => """
        // Reviewed.
        [{
          "route": "POST /vouchers/{code}/redeem", "sweep": "races",
          "finding": "WrongData with 204 and 204; credits has a row too many", "reason": "Vouchers are <small>."
        }]
        """;
}

public sealed class EmptyRun() : SweptRun(NUnit, "races")
{
    protected override string Filter => "Name=Ships|Name=Fails_by_itself";

    protected override string Routes => "POST /vouchers/*";
}

/// <summary>Sweeps an NUnit suite with parallel classes, whose tests start and stop their own applications.</summary>
public sealed class NUnitTests(AcceptingRun run, EmptyRun empty) : IClassFixture<AcceptingRun>, IClassFixture<EmptyRun>
{
    [Fact]
    public void An_accepted_finding_does_not_fail_the_run()
    {
        Assert.True(run.ExitCode == 0, run.Output);
        Assert.Equal(
            [
                "accepted | POST /vouchers/{code}/redeem | race with its copy accepted: Vouchers are <small>.",
                "passed | POST /orders/{id}/ship",
            ],
            run.Rows.Take(2));
        Assert.Contains("Vouchers are &lt;small&gt;.", run.Page, StringComparison.Ordinal);
    }

    [Fact]
    public void A_test_goes_on_with_its_data_after_the_sweep_of_an_application_that_it_has_stopped() =>
        Assert.Equal("Passed", run["Vouchers.Redeems"].Outcome);

    [Fact]
    public void A_test_that_fails_by_itself_fails()
    {
        Assert.Equal("Failed", empty["Orders.Fails_by_itself"].Outcome);
        Assert.Contains("1 test failed, so the suite may not have sent all of its requests.", empty.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_that_sweeps_nothing_fails()
    {
        Assert.True(empty.ExitCode == 1, empty.Output);
        Assert.Contains("has swept nothing", empty.Output, StringComparison.Ordinal);
        Assert.Equal(["not swept | POST /vouchers/{code}/redeem | no test of this run has called it"], empty.Rows);
    }
}
