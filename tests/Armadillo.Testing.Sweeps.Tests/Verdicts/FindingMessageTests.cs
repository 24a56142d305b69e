using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

public sealed class FindingMessageTests
{
    private static readonly ResultRow[] _score = Changed("scores", "'id': 1, 'points': 0", "'id': 1, 'points': 5");

    [Fact]
    public void A_half_done_action_is_compared_with_the_nearest_state_and_only_its_log_can_be_ignored()
    {
        var log = Added("access_log", "'path': '/play'");
        var specification = Specification.Of(_ => Run([log, .. _score]));

        Assert.Equal(
            """
            the caller got 500, but the action is half done
              Compared with the data before the action:
                but found  written to access_log (path=/play)
                expected   no such change
              Missing from a complete run: scores
              If that is intended: new SweepOptions { Ignore = ["access_log"] }
              If callers repeat a failed action: new SweepOptions { CallerRepeats = true }
            """,
            specification.Describe(Run([log], Told(500))));
        Assert.DoesNotContain("Ignore", specification.Describe(Run(_score, Told(500))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_wide_row_shows_the_column_that_has_changed()
    {
        var columns = string.Concat(Enumerable.Range(1, 12).Select(number => $"'c{number}': 0, "));
        var guest = Changed("guests", $"'id': 1, {columns}'nights': 5", $"'id': 1, {columns}'nights': 4");
        var specification = Specification.Of(_ => Run([.. guest, Added("stays", "'guest': 1"), .. _score]));

        Assert.Matches(@"but found +written to guests \(id=1, .*nights=4, …\)", specification.Describe(Run(guest, Told(500))));
    }

    [Fact]
    public void A_finding_has_the_key_of_a_row_and_what_the_action_has_written()
    {
        ResultRow[] rows =
        [
            .. Changed("guests", "'id': 1, 'iban': 'seeded', 'nights': 5", "'id': 1, 'iban': 'seeded', 'nights': 4"),
            Removed(Table("cards"), "'id': 2, 'owner': 'seeded'"),
            Added("cards", "'id': 3, 'owner': 'seeded', 'kind': 'gold'"),
        ];

        var message = Specification.Of(_ => Run(_score)).Describe(Run([.. _score, .. rows]));

        Assert.All(
            ["written to guests (id=1, nights=4, …)", "deleted from cards (id=2, …)", "written to cards (id=3, kind=gold, …)"],
            line => Assert.Contains(line, message, StringComparison.Ordinal));
        Assert.DoesNotContain("seeded", message, StringComparison.Ordinal);
    }

    [Fact]
    public void What_the_action_exists_to_write_is_never_offered_for_Ignore()
    {
        var (credit, call) = (Added("credits", "'cents': 5"), Call("POST", "/charges"));
        var specification = Specification.Of(_ => Run([credit, .. _score]).With(call));
        RunResult[] bugs =
        [
            Run([credit, credit, .. _score]).With(call),
            Run([credit, .. _score]).With(call, call),
            Run([credit, .. Changed("scores", "'id': 1, 'points': 0", "'id': 1, 'points': 10")]).With(call),
            Run([Added("credits", "'cents': 7"), .. _score]).With(call),
            Run(_score).With(call),
        ];

        Assert.All(bugs, bug => Assert.DoesNotContain("If that is intended", specification.Describe(bug), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", 200, "the action has not happened at all")]
    [InlineData("credits", 200, "the action is half done")]
    [InlineData("credits notes credits notes", 200, "the action has happened twice")]
    [InlineData("credits notes credits", 500, "a part of the action has happened twice")]
    [InlineData("credits notes credits credits", 200, "a part of the action has happened more than twice")]
    [InlineData("credits notes errors", 500, "the action has left other data than an undisturbed run")]
    public void A_finding_says_how_often_the_action_has_happened(string tables, int status, string words)
    {
        var specification = Specification.Of(_ => Write("credits notes"));

        Assert.Contains($"but {words}", specification.Describe(Write(tables) with { Outcomes = [Told(status)] }), StringComparison.Ordinal);

        static RunResult Write(string names) =>
            Run([.. names.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => Added(name, "'cents': 5"))]);
    }

    [Theory]
    [InlineData("table", "conflicts")]
    [InlineData("column", "stats.retries")]
    [InlineData("row", "scores[id=99]")]
    [InlineData("attempts", "jobs.attempts")]
    [InlineData("response", "response.all[*].name")]
    public void The_offered_pattern_is_the_narrowest_and_accepts_the_finding(string kind, string pattern)
    {
        static RunResult Create(ResultRow[] more, int attempts = 1, string name = "old") => Run(
            [.. _score, .. Changed("jobs", "'done': false, 'attempts': 0", $"'done': true, 'attempts': {attempts}"), .. more],
            Told(200, $"{{ 'all': [{{ 'name': '{name}' }}] }}")).With(Request("UPDATE", "jobs") with { Timestamp = ActionEnd + 1 });
        var seen = kind switch
        {
            "table" => Create([Added("conflicts", "'id': 1")]),
            "column" => Create(Changed("stats", "'id': 1, 'retries': 0", "'id': 1, 'retries': 1")),
            "row" => Create(Changed("scores", "'id': 99, 'points': 0", "'id': 99, 'points': 1")),
            "attempts" => Create([], attempts: 2),
            _ => Create([], name: "new"),
        };
        var ignored = new IgnoreList([pattern, "nothing"]);
        var narrowed = Specification.Of(_ => ignored.Apply(Create([])));

        Assert.Contains($"Ignore = [\"{pattern}\"]", Specification.Of(_ => Create([])).Describe(seen), StringComparison.Ordinal);
        Assert.Equal("equal", narrowed.Decide(ignored.Apply(seen)));
        Assert.Equal("WrongData", narrowed.Decide(ignored.Apply(seen with { Rows = [.. seen.Rows.Skip(2)] })));
        Assert.Equal(["nothing"], ignored.Unmatched);
    }

    [Fact]
    public void A_row_in_another_schema_is_shown_with_its_schema()
    {
        static RunResult Create(string schema) => Run([Added(new RecordTable("files", $"{schema}.files"), "'name': 'report'")]);

        var message = Specification.Of(_ => Create("north")).Describe(Create("south"));

        Assert.Matches(@"expected +written to north\.files .*\n.*but found +written to south\.files ", message);
    }

    [Fact]
    public void Another_word_in_a_new_row_is_called_another_value_and_may_be_a_random_choice()
    {
        static RunResult Create(string variant) => Run([Added("signups", $"'variant': '{variant}'")]);

        var message = Specification.Of(_ => Create("control")).Describe(Create("treatment"));

        Assert.StartsWith("the caller got 200, but the action has left other values than", message, StringComparison.Ordinal);
        Assert.EndsWith("at random: new SweepOptions { Ignore = [\"signups.variant\"] }", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(30, false)]
    public void A_time_that_is_only_set_to_now_before_the_work_can_be_ignored(int days, bool isOffered)
    {
        ResultRow[] Touch(int run) =>
            Changed("users", $"'seen': '{Noon.AddDays(-1):O}'", $"'seen': '{Noon.AddDays(days).AddMilliseconds(-run):O}'");

        var message = Specification.Of(run => Run([.. Touch(run), Added("notes", "'id': 1")])).Describe(Run(Touch(3), Told(500)));

        Assert.Equal(isOffered, message.Contains("Ignore = [\"users.seen\"]", StringComparison.Ordinal));
    }

    [Fact]
    public void Parents_come_first_and_many_children_do_not_hide_them()
    {
        ResultRow[] rows =
            [.. Enumerable.Range(0, 12).Select(number => Added("preferences", $"'n': {number}")), Added("users", "'login': 'ann'")];
        LoggedRequest[] writes = [Request("INSERT", "users"), Request("INSERT", "preferences")];

        var lines = Specification.Of(_ => Run(rows)).Describe(Run([.. rows, .. rows]).With(writes)).Split('\n');

        Assert.EndsWith("written to users (login=ann)", lines[2], StringComparison.Ordinal);
        Assert.Contains("    and 8 further rows", lines);
    }

    [Fact]
    public void Generated_values_are_numbered_so_that_a_wrong_reference_shows()
    {
        static RunResult Create(Guid stored, Guid told) =>
            Run([Added("members", $"'secret': '{stored}'")], Told(200, $"{{ 'secret': '{told}' }}"));
        Guid[] secrets = [Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid()];

        var message = Specification.Of(run => Create(secrets[run], secrets[run])).Describe(Create(secrets[0], Guid.NewGuid()));

        Assert.Contains(
            """
                in both    written to members (secret=*1)
                expected   the response (status=200, secret=*1)
                but found  the response (status=200, secret=*2)
            """,
            message,
            StringComparison.Ordinal);
        Assert.DoesNotContain("Allow", message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_values_of_a_query_are_never_shown()
    {
        static RunResult Create(string token) =>
            Run([], Told(302, location: $"/next?step=1&code={token}")).With(Call("POST", $"/sms?access_token={token}&{token}"));
        var specification = Specification.Of(_ => Create("kTq9xWm2Zr7v"));

        var call = specification.Describe(Create("Lp4nHs8yUu21"));
        var response = specification.Describe(Create("kTq9xWm2Zr7v") with { Responses = Create("Lp4nHs8yUu21").Responses });

        Assert.Contains("request=POST /sms, query=access_token=", call, StringComparison.Ordinal);
        Assert.Contains("Location=/next?step=", response, StringComparison.Ordinal);
        Assert.DoesNotMatch("kTq9|Lp4n", call + response);
    }

    [Theory]
    [InlineData("client_secret=kTq9-xWm2&item=tea")]
    [InlineData("{ 'apiKey': 'kTq9-xWm2', 'item': 'tea' }")]
    [InlineData("{ 'user': { 'password': 'my kTq9-xWm2' }, 'item': 'tea' }")]
    [InlineData("{ 'header': 'Bearer kTq9-xWm2', 'item': 'tea' }")]
    [InlineData("{ 'url': '/tea#access_token=kTq9-xWm2' }")]
    [InlineData("{ 'key': 'kTq9xWm2Zr7vLp4nHs8y', 'item': 'tea' }")]
    [InlineData("<token>kTq9-xWm2</token><item>tea</item>")]
    public void What_looks_like_a_secret_in_a_body_is_never_shown(string body)
    {
        var call = Call("POST", "/charges", body);

        var message = Specification.Of(_ => Run([]).With(call)).Describe(Run([]).With(call, call));

        Assert.DoesNotContain("kTq9", message, StringComparison.Ordinal);
        Assert.Contains("tea", message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_words_of_a_response_that_counts_as_an_error_are_not_quoted()
    {
        var specification = Specification.Of(_ => Run(_score, Told(302, location: "/welcome")));

        var accepted = Assert.Single(specification.Summarize(Run([], Told(302, location: "/login?token=kTqxWmZrvAbc"))).Accepted);

        Assert.Contains("got 302 with another Location and changed nothing", accepted, StringComparison.Ordinal);
    }

    [Fact]
    public void A_long_text_is_shown_where_it_differs()
    {
        static RunResult Create(string heading) => Run(_score, Told(200, $"{new string('x', 500)}\n<h1>{heading}</h1>"));

        var message = Specification.Of(_ => Create("Saved 1")).Describe(Create("Saved 2"));

        Assert.Matches("expected .*<h1>Saved 1</h1>.*\n.*but found .*<h1>Saved 2</h1>", message);
    }

    [Fact]
    public void Controls_are_refused_only_when_nothing_that_the_action_writes_is_left()
    {
        static string? Refuse(Func<int, ResultRow[]> rows, SweepTolerances disallowed = SweepTolerances.None) =>
            Refusals.DescribeDisagreement(Specification.Of(run => Run(rows(run))).Allowed, disallowed, new SecretMask("/topology"))?.Text;
        static ResultRow[] Counter(int run) => Changed("scores", "'points': 0", $"'points': {run}");
        static ResultRow[] Occasional(int run) => run == 1 ? [] : [Added("jobs", "'id': 1")];

        Assert.Matches(@"one run +written to scores \(points=1\)\n +another +written to scores \(points=2\)", Refuse(Counter));
        Assert.NotNull(Refuse(Occasional));
        Assert.Null(Refuse(run => [.. Counter(run), Added("orders", "'id': 1")]));
        Assert.Null(Refuse(run => Changed("members", "'secret': null", $"'secret': '{Guid.NewGuid()}'")));
        Assert.Null(Refuse(run => [.. Occasional(run), .. _score]));
        Assert.NotNull(Refuse(run => [.. Occasional(run), .. _score], SweepTolerances.OccasionalRows));
    }
}
