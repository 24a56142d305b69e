using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

public sealed class RetryJudgeTests
{
    private static readonly ResultRow _order = Added("orders", "'id':1");
    private static readonly ResultRow _line = Added("lines", "'id':1");
    private static readonly Specification _twoWrites = Specification.Of(_ => Run([_order, _line]));

    private static readonly Specification _job = Specification.Of(_ =>
        Run([Job("done")], Told(202)).With(Update("state", "running"), Update("state and output", "done")));

    [Fact]
    public void A_repetition_that_leaves_the_data_of_one_run_completes_the_action() =>
        Assert.True(Completes(_twoWrites, Run([_order], Told(500)), Run([_order, _line])));

    [Fact]
    public void One_that_leaves_an_orphan_does_not() =>
        Assert.False(Completes(_twoWrites, Run([_order], Told(500)), Run([_order, Added("orders", "'id':2"), _line])));

    [Theory]
    [InlineData(409)]
    [InlineData(500)]
    public void One_that_is_refused_does_not(int status) =>
        Assert.False(Completes(_twoWrites, Run([_order], Told(500)), Run([_order, _line], Told(status))));

    [Fact]
    public void A_caller_that_was_told_of_success_does_not_repeat() =>
        Assert.False(Completes(_twoWrites, Run([_order], Told(200)), Run([_order, _line])));

    [Fact]
    public void A_row_that_the_application_has_marked_as_failed_may_remain()
    {
        var failed = Run([Job("failed")], Told(202)).With(Lost(Update("state", "running")), Update("state", "failed"));

        Assert.True(Completes(_job, failed, Run([Job("failed"), Job("done")], Told(202))));
        Assert.False(Completes(_job, failed, Run([Job("failed"), Job("queued")], Told(202))));
    }

    [Fact]
    public void A_mark_that_has_missed_its_row_excuses_no_orphan()
    {
        var missed = Run([Job("running")], Told(500)).With(Lost(Update("state", "running")), Update("state", "failed"));

        Assert.False(Completes(_job, missed, Run([Job("running"), Job("done")], Told(202))));
    }

    [Fact]
    public void A_mark_before_a_response_of_success_makes_no_caller_repeat()
    {
        var swallowed = Run([Job("failed")], Told(200)).With(Lost(Update("state", "running")), Update("state", "failed"));

        Assert.False(Completes(_job, swallowed, Run([Job("done")], Told(202))));
    }

    [Fact]
    public void A_job_that_stays_running_is_not_marked()
    {
        var stuck = Run([Job("running")], Told(202)).With(Lost(Update("state", "running")));

        Assert.False(Completes(_job, stuck, Run([Job("running"), Job("done")], Told(202))));
    }

    [Fact]
    public void An_unusual_value_in_a_run_with_all_writes_is_a_wrong_result()
    {
        var wrong = Run([Job("twice")], Told(202)).With(Lost(Update("state", "running")), Update("state and output", "twice"));

        Assert.False(Completes(_job, wrong, Run([Job("twice"), Job("done")], Told(202))));
    }

    private static ResultRow Job(string state) => Added("jobs", $"'state':'{state}'");

    private static LoggedRequest Lost(LoggedRequest write) => write with { Fate = RequestFate.ResponseLost };

    private static LoggedRequest Update(string columns, string state)
    {
        var access = new TableAccess(TableAccessKind.Update, "jobs") { Values = new Dictionary<string, string> { ["state"] = state } };
        var logged = Request($"{columns.Replace(' ', '-')} jobs", "jobs");
        var original = new ProtocolRequest(RequestKind.Write, columns)
        {
            ReadStatements = () => [new RequestStatement(StatementOperation.Unknown) { Tables = [access] }],
        };
        return logged with { Request = logged.Request with { Original = original } };
    }

    private static bool Completes(Specification specification, RunResult failed, RunResult repeated)
    {
        var finding = new FindingException("", specification.Judge(failed), failed, []);
        var judgement = new Judge(specification.Allowed, new VerdictRules { CallerRepeats = true }).Decide(repeated);
        Assert.Equal(SweepFindings.WrongData, finding.Level);
        return new RetryJudge(finding, specification.Allowed).Completes(judgement, repeated);
    }
}
