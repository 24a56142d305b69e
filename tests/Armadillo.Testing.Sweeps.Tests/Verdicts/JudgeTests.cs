using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

public sealed class JudgeTests
{
    private static readonly ResultRow _credit = Added("credits", "'cents': 5");

    [Theory]
    [InlineData(2, 200, false, "equal")]
    [InlineData(0, 500, false, "equal")]
    [InlineData(2, 500, false, "equal")]
    [InlineData(0, 409, false, "RefusedAction")]
    [InlineData(1, 500, false, "WrongData")]
    [InlineData(0, 200, false, "WrongData")]
    [InlineData(0, 500, true, "WrongData")]
    [InlineData(2, 409, false, "WrongResponse")]
    [InlineData(2, 201, false, "WrongResponse")]
    [InlineData(2, 409, true, "RepeatedAction")]
    public void After_a_failure_an_action_has_happened_completely_or_not_at_all(int rowCount, int status, bool isRepeated, string verdict)
    {
        ResultRow[] rows = [Added("debits", "'cents': 5"), _credit];
        var specification = Specification.Of(_ => Run(rows), new VerdictRules { CallerRepeats = isRepeated });

        Assert.Equal(verdict, specification.Decide(Run(rows[..rowCount], Told(status)) with { IsRepeated = isRepeated }));
    }

    [Theory]
    [InlineData(1, 200, 409, "equal")]
    [InlineData(1, 409, 200, "equal")]
    [InlineData(1, 200, 422, "RefusedAction")]
    [InlineData(0, 404, 404, "RefusedAction")]
    [InlineData(2, 200, 200, "WrongData")]
    [InlineData(1, 200, 200, "WrongResponse")]
    [InlineData(1, 500, 200, "ServerError")]
    public void After_a_race_the_data_and_the_responses_are_those_of_a_serial_order(int rowCount, int first, int second, string verdict)
    {
        var specification = Specification.OfCopies(_ => Run([_credit], Told(200), null), _ => Run([_credit], Told(200), Told(409)));

        Assert.Equal(verdict, specification.Decide(Run(Enumerable.Repeat(_credit, rowCount), Told(first), Told(second))));
    }

    [Fact]
    public void Different_actions_do_not_stand_for_each_other()
    {
        var debit = Added("debits", "'cents': 5");
        var specification = new Specification()
            .Add("AB", _ => Run([_credit], Told(201), null), _ => Run([_credit, debit], Told(201), Told(401)))
            .Add("BA", _ => Run([debit], null, Told(401)), _ => Run([_credit, debit], Told(201), Told(401)));

        Assert.Equal("WrongResponse", specification.Decide(Run([_credit, debit], Told(401), Told(201))));
        Assert.Equal("RefusedAction", specification.Decide(Run([debit], Told(401), Told(401))));
        Assert.Equal("WrongData", specification.Decide(Run([_credit], Told(201), Told(401))));
    }

    [Theory]
    [InlineData("{ 'error': 'wrong pin' }", "WrongData")]
    [InlineData("{ 'error': 'busy', 'retryAfter': 1 }", "RefusedAction")]
    public void An_error_with_which_the_action_also_writes_does_not_count_as_not_having_run(string body, string verdict)
    {
        var wrong = Told(401, "{ 'error': 'wrong pin' }");
        static ResultRow[] Count(int attempts) => Changed("members", "'attempts': 0", $"'attempts': {attempts}");
        var specification = Specification.OfCopies(_ => Run(Count(1), wrong, null), _ => Run(Count(2), wrong, wrong));

        Assert.Equal(verdict, specification.Decide(Run(Count(1), wrong, Told(401, body))));
    }

    [Fact]
    public void An_exception_that_a_serial_order_has_too_counts_as_a_refusal()
    {
        static ActionOutcome Thrown(Exception exception) => new(Value: null, exception);
        var specification = Specification.OfCopies(
            _ => Run([_credit], Told(200), null), _ => Run([_credit], Told(200), Thrown(new InvalidOperationException("used"))));

        Assert.Equal("equal", specification.Decide(Run([_credit], Told(200), Thrown(new InvalidOperationException("used")))));
        Assert.Equal("RefusedAction", specification.Decide(Run([_credit], Told(200), Thrown(new InvalidOperationException("other")))));
        Assert.Equal("ServerError", specification.Decide(Run([_credit], Told(200), Thrown(new TimeoutException()))));
    }

    [Theory]
    [InlineData("/expired", "/welcome", 1, "equal")]
    [InlineData("/welcome", "/welcome", 1, "WrongResponse")]
    [InlineData("/welcome", "/form?error=conflict", 1, "OtherResponse")]
    [InlineData("/expired", "/expired", 0, "RefusedAction")]
    public void The_outcome_of_a_redirect_is_its_location(string first, string second, int rowCount, string verdict)
    {
        static ActionOutcome To(string location) => Told(302, location: location);
        var specification =
            Specification.OfCopies(_ => Run([_credit], To("/welcome"), null), _ => Run([_credit], To("/welcome"), To("/expired")));

        Assert.Equal(verdict, specification.Decide(Run(Enumerable.Repeat(_credit, rowCount), To(first), To(second))));
    }

    [Theory]
    [InlineData("{ 'errors': ['conflict'] }", 1, "OtherResponse")]
    [InlineData("{ 'ok': false, 'total': 5 }", 1, "OtherResponse")]
    [InlineData("{ 'errors': ['conflict'] }", 2, "WrongData")]
    [InlineData("{ 'ok': true, 'total': 7 }", 1, "WrongData")]
    [InlineData("{ 'ok': true, 'total': 7, 'errors': [], 'warning': null, 'more': {} }", 1, "WrongData")]
    [InlineData("", 1, "WrongData")]
    public void A_response_below_400_counts_as_an_error_only_with_another_form_and_without_an_effect(
        string body, int effects, string verdict)
    {
        static ActionOutcome Total(int total) => Told(200, $"{{ 'ok': true, 'total': {total} }}");
        static RunResult Create(int total, int effects, params ActionOutcome?[] outcomes) => Run(
            Changed("accounts", "'total': 0", $"'total': {total}"), outcomes)
            .With([.. Enumerable.Repeat(Request("UPDATE", "accounts"), effects)]);
        var specification = Specification.OfCopies(_ => Create(5, 1, Total(5), null), _ => Create(10, 2, Total(5), Total(10)));

        Assert.Equal(verdict, specification.Decide(Create(5, effects, Total(5), Told(200, body))));
    }

    [Fact]
    public void An_action_that_never_writes_cannot_count_as_not_having_run_with_a_success()
    {
        var read = Told(200, "{ 'total': 5 }");
        var specification = new Specification()
            .Add("AB", _ => Run([_credit], Told(201), null), _ => Run([_credit], Told(201), read))
            .Add("BA", _ => Run([], null, read), _ => Run([_credit], Told(201), read));

        Assert.Equal("WrongResponse", specification.Decide(Run([_credit], Told(201), Told(200, "{ 'other': 1 }"))));
    }

    [Theory]
    [InlineData("{ 'error': 'database' }", 0, false, "OtherResponse")]
    [InlineData("{ 'error': 'database' }", 1, false, "OtherResponse")]
    [InlineData("{ 'error': 'database' }", 1, true, "WrongResponse")]
    [InlineData("{ 'total': 0 }", 1, false, "WrongResponse")]
    [InlineData("{ 'total': null }", 1, false, "WrongResponse")]
    [InlineData("{ 'total': 750, 'existed': true }", 1, false, "WrongResponse")]
    public void The_response_after_a_failure_is_compared_too(string body, int rowCount, bool hasRetried, string verdict)
    {
        var insert = Request("INSERT", "credits");
        var specification = Specification.Of(_ => Run([_credit], Told(200, "{ 'total': 750 }")).With(insert));
        LoggedRequest[] requests = rowCount == 0
            ? []
            : [insert with { Fate = RequestFate.ResponseLost }, hasRetried ? insert : Request("SELECT")];

        Assert.Equal(verdict, specification.Decide(Run(Enumerable.Repeat(_credit, rowCount), Told(200, body)).With(requests)));
    }

    [Fact]
    public void A_refusal_of_an_action_that_has_happened_is_wrong_whatever_its_form()
    {
        var insert = Request("INSERT", "credits");
        var specification = Specification.Of(_ => Run([_credit], Told(200, "{ 'total': 750 }")).With(insert));
        var seen = Run([_credit], Told(409, "{ 'error': 'database' }")).With(insert with { Fate = RequestFate.ResponseLost });

        Assert.Equal("WrongResponse", specification.Decide(seen));
    }

    [Fact]
    public void A_result_that_equals_any_serial_order_needs_no_tolerance()
    {
        var (first, second) = (Call("POST", "/first"), Call("POST", "/second"));
        static RunResult Both(params LoggedRequest[] calls) => Run([], Told(200), Told(200)).With(calls);
        var specification = new Specification()
            .Add("AB", _ => Run([], Told(200), null).With(first), _ => Both(first, second))
            .Add("BA", _ => Run([], null, Told(200)).With(second), _ => Both(second, first));

        Assert.Equal("equal", specification.Decide(Both(first, second)));
        Assert.Equal("equal", specification.Decide(Both(second, first)));
    }

    [Fact]
    public void A_test_that_says_what_a_refusal_is_ends_the_guessing()
    {
        var page = Told(200, "The password could not be changed");
        var specification = Specification.Of(_ => Run([_credit], Told(200, "Done")), new VerdictRules { IsRefusal = (_, _) => false });

        Assert.Equal("WrongData", specification.Decide(Run([], page)));
        Assert.Equal("WrongResponse", specification.Decide(Run([_credit], page)));
        Assert.Equal("RefusedAction", specification.Decide(Run([], page with { IsDeclaredRefusal = true })));
        Assert.Equal("WrongResponse", specification.Decide(Run([_credit], page with { IsDeclaredRefusal = true })));
    }

    [Theory]
    [InlineData(200, 2, "RepeatedAction")]
    [InlineData(200, 1, "WrongResponse")]
    [InlineData(409, 2, "WrongResponse")]
    public void A_client_that_repeats_a_request_by_itself_may_get_another_success(int status, int callCount, string verdict)
    {
        var call = Request("POST /orders", server: "web");
        call = call with { Request = call.Request with { Route = RequestRoute.Entry } };
        var specification = Specification.Of(_ => Run([_credit], Told(201)).With(call));

        Assert.Equal(verdict, specification.Decide(Run([_credit], Told(status)).With([.. Enumerable.Repeat(call, callCount)])));
    }

    [Fact]
    public void A_caller_that_is_told_the_key_of_another_row_has_a_wrong_response()
    {
        static RunResult Create(int start, int told) => Run(
            [Added(Table("tickets", "id"), $"'id': {start}")], Told(201, location: $"/tickets/{start + told}")) with
        {
            KeyRanges = [start],
        };
        var specification = Specification.Of(run => Create(30_000_000 * run, told: 0));

        Assert.Equal("equal", specification.Decide(Create(80_000_000, told: 0)));
        Assert.Equal("WrongResponse", specification.Decide(Create(80_000_000, told: 1)));
    }

    [Fact]
    public async Task A_value_that_cannot_be_serialized_is_no_failure_of_its_action()
    {
        var outcome = await ActionOutcome.OfAsync(Task.FromResult(new { Average = double.NaN }), needsBody: true, CancellationToken.None);

        Assert.Equal((true, null), (outcome.IsSuccess, outcome.Body));
    }

    [Fact]
    public void A_disallowed_tolerance_is_a_finding_that_names_it()
    {
        var message = Message("{ 'id': 1 }");
        var specification = Specification.Of(_ => Run([]).With(message), new VerdictRules { Disallow = SweepTolerances.RepeatedMessage });

        Assert.Equal("WrongData", specification.Decide(Run([]).With(message, message)));
        var description = specification.Describe(Run([]).With(message, message));
        Assert.Contains("Disallow rejects RepeatedMessage: publish orders", description, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("jobs", "'id': 1", true)]
    [InlineData("credits", "'cents': 5", false)]
    public void Rows_in_a_table_that_no_control_writes_deserve_many_controls(string table, string fields, bool mayBeChance)
    {
        var specification = Specification.Of(_ => Run([_credit]));

        Assert.Equal(mayBeChance, Suspicions.MayBeChance(specification.Judge(Run([_credit, Added(table, fields)])), specification.Allowed));
    }

    [Theory]
    [InlineData(200, "3599", 10, true)]
    [InlineData(200, "'never'", 10, true)]
    [InlineData(200, "'no such key'", 10, false)]
    [InlineData(201, "3600", 10, false)]
    [InlineData(200, "3600", 9, false)]
    public void A_single_word_in_a_response_deserves_many_controls_and_a_lost_update_does_not(
        int status, string left, int total, bool mayBeChance)
    {
        static RunResult Create(int status, string left, int total) =>
            Run(Changed("accounts", "'total': 0", $"'total': {total}"), Told(status, $"{{ 'left': {left} }}"));
        var specification = Specification.Of(_ => Create(200, "3600", 10));

        Assert.Equal(mayBeChance, Suspicions.MayBeChance(specification.Judge(Create(status, left, total)), specification.Allowed));
    }

    [Fact]
    public void An_effect_after_the_action_that_not_all_controls_have_may_be_late_work()
    {
        var (insert, early) = (Request("INSERT", "uploads"), Request("DELETE", "trash"));
        LoggedRequest Late(string name) => Request(name, "uploads") with { Timestamp = ActionEnd + 1 };
        var allowed = Specification.Of(
            run => Run([_credit]).With(run == 1 ? [insert, Late("MAIL")] : [insert, Late("MAIL"), Late("UPDATE")])).Allowed;
        var seen = Run([]).With(insert, early, Late("MAIL"), Late("UPDATE"));

        Assert.Equal(["UPDATE to db"], Suspicions.FindLateEffects(seen, allowed));
        Assert.Equal(["DELETE to db", "UPDATE to db"], Suspicions.FindLateEffects(seen, allowed, isAnyTime: true));
    }
}
