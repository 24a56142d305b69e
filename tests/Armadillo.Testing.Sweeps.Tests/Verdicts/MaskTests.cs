using System.Globalization;
using System.Text.Json;
using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

public sealed class MaskTests
{
    private const string Equal = "equal";
    private const string Wrong = "WrongData";

    [Theory]
    [InlineData("2000000500", "2000001000")]
    [InlineData("2040-01-31T00:00:00", "2040-03-01T00:00:00")]
    [InlineData("0b7f3c52-6f0e-4a51-9d57-3f1f0a9c1e11", "5d1c8e90-22b4-4c7a-8a3e-7be2c4d6f022")]
    [InlineData("null", "\\uE002")]
    public void A_value_that_is_the_same_in_all_controls_is_compared_exactly_whatever_its_shape(string value, string other)
    {
        var specification = Specification.Of(_ => Note(value));

        Assert.Equal(Equal, specification.Decide(Note(value)));
        Assert.Equal(Wrong, specification.Decide(Note(other)));
        Assert.Empty(specification.Summarize(Note(value)).Masked);
    }

    [Theory]
    [InlineData("<h1>Welcome</h1> {0}", "<h1>Expired</h1> {0}")]
    [InlineData("/welcome/{0}", "/expired/{0}")]
    [InlineData("/welcome/{0}", "{0}")]
    [InlineData("{0}.png", "{0}.gif")]
    [InlineData("a/b/{0}.tar.gz", "a/c/{0}.tar.gz")]
    [InlineData("a/b/{0}.tar.gz", "a/b/{0}.zip.gz")]
    [InlineData("token {0}", "token")]
    [InlineData("{0};", "{0},")]
    public void Only_the_varying_part_of_a_text_is_masked(string format, string wrongFormat)
    {
        string[] random = ["q+Zx/81kPw", "7Hn-_2mmVa", "=Tb.45/ooLs", "+Rr9uWe3/"];
        RunResult Create(string text, int run) => Note(string.Format(CultureInfo.InvariantCulture, text, random[run]));
        var specification = Specification.Of(run => Create(format, run));

        Assert.Equal(Equal, specification.Decide(Create(format, 3)));
        Assert.Equal(Wrong, specification.Decide(Create(wrongFormat, 0)));
        Assert.Equal(["notes.text"], specification.Summarize(Create(format, 3)).Masked);
    }

    [Theory]
    [InlineData("O")]
    [InlineData("R")]
    [InlineData("yyyy-MM-dd HH:mm:ss")]
    [InlineData("yyyyMMddHHmmss")]
    [InlineData("seconds")]
    [InlineData("fraction")]
    [InlineData("milliseconds")]
    [InlineData("microseconds")]
    [InlineData("ticks")]
    public void A_time_that_follows_the_clock_keeps_its_distance_from_the_run(string format)
    {
        RunResult Create(int run, TimeSpan distance) => Note($"due {Format(Noon.AddHours(run) + distance, format)}").At(Noon.AddHours(run));
        var month = TimeSpan.FromDays(30);
        var specification = Specification.Of(run => Create(run, month));

        Assert.Equal(Equal, specification.Decide(Create(5, month)));
        Assert.Equal(Equal, specification.Decide(Create(5, month + TimeSpan.FromSeconds(50))));
        Assert.Equal(Equal, specification.Decide(Create(5, month - TimeSpan.FromSeconds(50))));
        Assert.Equal(Wrong, specification.Decide(Create(5, month + TimeSpan.FromMinutes(2))));
        Assert.Contains("due *(now + 30 d)", specification.Describe(Create(5, 2 * month)), StringComparison.Ordinal);
        Assert.Contains("due *(now - 1 h 30 min)", specification.Describe(Create(5, TimeSpan.FromMinutes(-90))), StringComparison.Ordinal);
        Assert.Contains("due *(now)", specification.Describe(Create(5, TimeSpan.Zero)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_time_that_is_written_early_in_a_long_run_still_counts_as_now()
    {
        var specification = Specification.Of(run => Note($"{Noon.AddHours(run):O}").At(Noon.AddHours(run)));

        Assert.Equal(Equal, specification.Decide(Note($"{Noon.AddMinutes(-5):O}") with { Start = Noon.AddMinutes(-5) }));
    }

    [Fact]
    public void Times_at_random_distances_are_masked_without_one()
    {
        var specification = Specification.Of(run => Note($"born {Noon.AddDays(-100 * run):O}"));

        Assert.Equal(Equal, specification.Decide(Note($"born {Noon.AddYears(-3):O}")));
        Assert.Equal(Wrong, specification.Decide(Note($"died {Noon.AddYears(-3):O}")));
    }

    [Fact]
    public void A_token_that_was_there_before_the_run_stands_for_its_record_whatever_its_characters()
    {
        var random = new Random(1);
        RunResult Create(int owner)
        {
            var (table, tokens) = (Keys("tokens"), new List<string>());
            foreach (var name in (string[])["ann", "bob"])
            {
                tokens.Add($"{new string(random.GetItems<char>("abcXYZ123+/", 22))}Q1");
                table.Add(JsonSerializer.Serialize(new { name, token = tokens[^1], visits = random.Next() }));
            }

            var sent = owner < tokens.Count ? tokens[owner] : "q8Zx81kPwVa7Hn2mmTb45ooL";
            return Run([Added("links", $"'token': '{sent}'")]) with { Existing = new ExistingRecords([table]) };
        }

        var specification = Specification.Of(_ => Create(owner: 0));

        Assert.All(Enumerable.Range(0, 20), _ => Assert.Equal(Equal, specification.Decide(Create(owner: 0))));
        Assert.Equal(Wrong, specification.Decide(Create(owner: 1)));
        Assert.Equal(Wrong, specification.Decide(Create(owner: 2)));
    }

    [Fact]
    public void A_lifetime_with_jitter_must_still_have_the_magnitude_of_those_of_the_controls()
    {
        var specification = Specification.Of(run => Note($"{Noon.AddMinutes(60 + (20 * run)):O}"));

        Assert.Equal(Equal, specification.Decide(Note($"{Noon.AddMinutes(119):O}")));
        Assert.Equal(Wrong, specification.Decide(Note($"{Noon.AddDays(365):O}")));
    }

    [Theory]
    [InlineData("q-Zx_81kPw7Hn2mmVaTb4", "7Hn-2mmVa_Rr9uWe3KdLs", "TbooLs-RrXuWe_KdQZpVaHn")]
    [InlineData("li_3fa9c1d0e2b4", "li_b7720c4f9a1e", "li_0c1d2e3f4a5b")]
    public void A_token_as_the_name_of_a_member_is_masked_like_a_value(string first, string second, string seen)
    {
        static RunResult Create(string token, string device = "phone") => Run([Added("sessions", $"'value': {{ '{token}': '{device}' }}")]);
        var specification = Specification.Of(run => Create(run == 1 ? first : second));

        Assert.Equal((Equal, ""), (specification.Decide(Create(seen)), specification.ListBlindSpots()));
        Assert.Equal(Wrong, specification.Decide(Create(seen, "laptop")));
    }

    [Fact]
    public void A_time_of_the_run_is_masked_although_two_controls_of_one_order_fell_into_one_second()
    {
        RunResult Create(int second, params ActionOutcome?[] outcomes) =>
            Run([Added("notes", $"'at': '{Noon.AddSeconds(second):s}', 'seed': '{Noon.AddDays(-1):s}'")], outcomes)
                .At(Noon.AddSeconds(second));
        var specification = new Specification()
            .Add("AB", run => Create(run, Told(200), null), run => Create(run, Told(200), Told(409)))
            .Add("BA", _ => Create(7, null, Told(200)), _ => Create(7, Told(409), Told(200)));

        Assert.Equal(Equal, specification.Decide(Create(9, Told(409), Told(200))));
    }

    [Fact]
    public void A_masked_time_keeps_whether_it_was_written()
    {
        RunResult Create(int run, int milliseconds) => Run(Changed(
            "passes", $"'state': 1, 'at': '{Noon.AddMilliseconds(run):O}'",
            $"'state': 2, 'at': '{Noon.AddMilliseconds(run + milliseconds):O}'"));
        var specification = Specification.Of(run => Create(run, 10 * run));

        Assert.Equal(Equal, specification.Decide(Create(3, 77)));
        Assert.Equal(Wrong, specification.Decide(Create(3, 0)));
    }

    [Fact]
    public void A_time_in_seconds_may_stay_the_same_when_it_is_written()
    {
        RunResult Create(int run, int seconds) => Run(Changed(
            "passes", $"'state': 1, 'at': {Noon.ToUnixTimeSeconds() + run}",
            $"'state': 2, 'at': {Noon.ToUnixTimeSeconds() + run + seconds}"));

        Assert.Equal(Equal, Specification.Of(run => Create(5 * run, 1)).Decide(Create(20, 0)));
    }

    [Theory]
    [InlineData(70)]
    [InlineData(1_900_000_000)]
    public void A_number_that_starts_at_random_keeps_by_how_much_it_has_changed(long start)
    {
        RunResult Create(int run, int deposit) =>
            Run(Changed("accounts", $"'id': 1, 'cents': {start - (9999 * run)}", $"'id': 1, 'cents': {start - (9999 * run) + deposit}"));
        var specification = Specification.Of(run => Create(run, 1000));

        Assert.Equal(Equal, specification.Decide(Create(5, 1000)));
        Assert.Contains("changed by +500", specification.Describe(Create(5, 500)), StringComparison.Ordinal);
        Assert.Contains("changed by -500", specification.Describe(Create(5, -500)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_number_from_the_range_of_a_sequence_is_a_key_wherever_it_stands()
    {
        static RunResult Create(long start, int parent, int seat = 1, int first = 0) => Run(
            [
                Added(Table("orders", "id"), $"'id': {start + first}, 'name': 'ann'"),
                Added(Table("orders", "id"), $"'id': {start + first + 1}, 'name': 'bob'"),
                Added("facts", $"'value': 'INV-00{start + first + parent}/a', 'seat_id': {seat}"),
            ]) with
        {
            KeyRanges = [start],
        };
        var specification = Specification.Of(run => Create(30_001_237 + (10_000 * run), parent: 0));

        Assert.Equal(Equal, specification.Decide(Create(40_001_237, parent: 0, first: 150)));
        Assert.Equal(Wrong, specification.Decide(Create(40_001_237, parent: 0, seat: 2)));
        Assert.Equal(Equal, specification.Decide(Create(40_001_237, parent: 0, first: 5000)));
        Assert.Equal(Wrong, specification.Decide(Create(40_001_237, parent: 0, first: 15_000)));
        Assert.Equal(Wrong, specification.Decide(Create(40_001_237, parent: 0, first: -1)));
        Assert.True(specification.Judge(Create(40_001_237, parent: 1)).Differences[0].IsAboutReferences);
        Assert.Contains(
            "Masked: new keys in facts.value, orders.id.", $"{specification.Summarize(Create(40_001_237, 0))}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_key_is_recognized_beside_a_varying_part_and_as_the_name_of_a_member()
    {
        static RunResult Create(int run, int owner) => Run(
            [
                Added(Table("orders", "id"), $"'id': {30_000_000 * run}"),
                Added("facts", $"'text': '{(30_000_000 * run) + owner} {Guid.NewGuid()}', 'byId': {{ '{30_000_000 * run}': 5 }}"),
            ]) with
        {
            KeyRanges = [30_000_000 * run],
        };
        var specification = Specification.Of(run => Create(run, owner: 0));

        Assert.Equal(Equal, specification.Decide(Create(3, owner: 0)));
        Assert.Equal(Wrong, specification.Decide(Create(3, owner: 1)));
    }

    [Fact]
    public void The_keys_of_a_sequence_that_was_not_moved_are_followed_through_foreign_keys()
    {
        var lines = Table("lines");
        lines.AddReference("order", "shop.public.orders");
        RunResult Create(int ann, int bob, int parent) => Run(
        [
            Added(Table("orders", "id"), $"'id': {ann}, 'name': 'ann'"), Added(Table("orders", "id"), $"'id': {bob}, 'name': 'bob'"),
            Added(lines, $"'order': {parent}"), .. Changed(Table("orders", "id"), "'id': 90, 'name': 'old'", "'id': 90, 'name': 'new'"),
        ]);
        var specification = Specification.Of(_ => Create(1, 2, parent: 1));

        Assert.Equal(Equal, specification.Decide(Create(7, 9, parent: 7)));
        Assert.Equal(Wrong, specification.Decide(Create(1, 2, parent: 2)));
        Assert.Contains("orders (id=90", specification.Describe(Run([])), StringComparison.Ordinal);
    }

    [Fact]
    public void Generated_values_keep_which_others_they_equal_through_any_number_of_rows()
    {
        static RunResult Create(bool isCrossed)
        {
            var ids = Enumerable.Range(0, 24).Select(_ => Guid.NewGuid()).ToList();
            var links = Enumerable.Range(0, 22).Select(index => Added("links", $"'from': '{ids[index]}', 'to': '{ids[index + 2]:N}'"));
            ResultRow Mark(string name, int index) => Added("ends", $"'name': '{name}', 'id': '{ids[index]}'");
            return Run([.. links, Mark("ann", 0), Mark("bob", 1), Mark("tea", isCrossed ? 23 : 22), Mark("rice", isCrossed ? 22 : 23)]);
        }

        var specification = Specification.Of(_ => Create(isCrossed: false));

        Assert.Equal(Equal, specification.Decide(Create(isCrossed: false)));
        Assert.Equal(Wrong, specification.Decide(Create(isCrossed: true)));
    }

    [Theory]
    [InlineData("54", "35", "12")]
    [InlineData("0.0354", "0.0412", "0.0118")]
    public void Durations_are_masked_and_may_be_equal_by_chance(string first, string second, string third)
    {
        static RunResult Create(string one, string other) => Run([Added("stats", $"'a': {one}"), Added("stats", $"'a': {other}, 'b': 1")]);
        var specification = Specification.Of(run => run == 1 ? Create(first, $"{first}1") : Create(second, $"{second}1"));

        Assert.Equal(Equal, specification.Decide(Create(third, third)));
        Assert.Equal("stats.a", specification.ListBlindSpots());
    }

    [Fact]
    public void Ids_that_an_application_counts_up_are_linked_only_to_the_fields_that_share_them()
    {
        static RunResult Create(int booking, int seat, int line) =>
            Run([Added("bookings", $"'id': {booking}, 'seat': {seat}"), Added("lines", $"'booking': {line}")]);
        var specification = Specification.Of(run => Create(10 + run, 12 + run, 10 + run));

        Assert.Equal(Equal, specification.Decide(Create(20, 20, 20)));
        Assert.Equal(Wrong, specification.Decide(Create(20, 22, 19)));
    }

    [Fact]
    public void A_value_that_is_constant_within_a_process_may_change_within_a_run()
    {
        static RunResult Create(int first, int second) => Run([Added("sent", $"'pid': {first}"), Added("received", $"'pid': {second}")]);
        var specification = Specification.Of(_ => Create(41234, 41234)).Add("A", 3, _ => Create(41977, 41977));

        Assert.Equal(Equal, specification.Decide(Create(42001, 42050)));
    }

    [Fact]
    public void A_value_that_is_carried_into_the_next_run_is_masked_in_both()
    {
        var tags = Enumerable.Range(0, 5).Select(_ => Guid.NewGuid()).ToList();
        RunResult Create(int run) => Run(Changed("pages", $"'tag': '{tags[run]}'", $"'tag': '{tags[run + 1]}'"));

        Assert.Equal(Equal, Specification.Of(Create).Decide(Create(3)));
    }

    [Fact]
    public void The_elements_of_an_array_share_a_mask()
    {
        static RunResult Create(string codes) => Run([Added("notes", "'id': 1")], Told(200, $"{{ 'codes': [{codes}] }}"));
        var specification = Specification.Of(run => Create(run == 1 ? "'BCDFG', 'HJKMN'" : "'PQRTV', 'WXYBC'"));

        Assert.Equal(Equal, specification.Decide(Create("'DDFFG', 'KKMMN'")));
        Assert.Equal("WrongResponse", specification.Decide(Create("'DDFFG', 'DDFFG'")));
        Assert.Equal(["response.codes[]"], specification.Summarize(Create("'DDFFG', 'KKMMN'")).Masked);
    }

    [Fact]
    public void A_web_token_is_compared_by_its_claims()
    {
        static RunResult Create(string user, int run) =>
            Note($"Bearer {WebToken($"{{'sub':'{user}','exp':{Noon.ToUnixTimeSeconds() + 3600 + run}}}", $"c2ln{run}")};");
        var specification = Specification.Of(run => Create("ann", run));

        Assert.Equal(Equal, specification.Decide(Create("ann", 3)));
        Assert.Equal(Wrong, specification.Decide(Create("bob", 3)));
        Assert.DoesNotContain("c2ln", specification.Describe(Create("bob", 3)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_text_without_a_stable_form_is_masked_whole_and_the_stable_values_of_its_column_are_not()
    {
        static RunResult Create(string text, string title = "tea") =>
            Run([Added("options", $"'id': 1, 'text': {text}"), Added("options", $"'id': 2, 'text': '{title}'")]);
        var specification = Specification.Of(run => Create(run == 1 ? "'lorem ipsum dolor'" : "null"));

        Assert.Equal(Equal, specification.Decide(Create("'sit amet'")));
        Assert.Equal(Wrong, specification.Decide(Create("'sit amet'", title: "rice")));
        Assert.Equal("options.text", specification.ListBlindSpots());
    }

    [Fact]
    public void An_array_of_varying_length_is_left_out_and_named()
    {
        static RunResult Create(int length, int id = 1) =>
            Run([Added("notes", $"'id': {id}, 'tags': [{string.Join(',', Enumerable.Repeat(5, length))}]")]);
        var specification = Specification.Of(run => Create(run));

        Assert.Equal(Equal, specification.Decide(Create(4)));
        Assert.Equal(Wrong, specification.Decide(Create(4, id: 2)));
        Assert.Equal(["notes.tags[]"], specification.Summarize(Create(4)).Masked);
    }

    [Theory]
    [InlineData("unknown")]
    [InlineData("undefined")]
    [InlineData("00000000-0000-0000-0000-000000000000")]
    public void A_default_in_the_place_of_a_generated_id_is_not_masked(string value) =>
        Assert.Equal(Wrong, Specification.Of(_ => Note($"{Guid.NewGuid()}")).Decide(Note(value)));

    [Theory]
    [InlineData("812345", "412399", "9876", Equal)]
    [InlineData("812345", "412399", "0", Wrong)]
    [InlineData("9876", "8712", "10234", Equal)]
    [InlineData("9998", "9999", "10000", Equal)]
    [InlineData("912345678", "412399111", "1712345678", Equal)]
    [InlineData("912345678", "1612345678", "1712345678", Equal)]
    public void A_random_number_may_have_another_length_or_look_like_a_time(string first, string second, string seen, string verdict)
    {
        static RunResult Create(string number) => Run(Changed("codes", $"'used': false, 'n': {number}", $"'used': true, 'n': {number}"));

        Assert.Equal(verdict, Specification.Of(run => Create(run == 1 ? first : second)).Decide(Create(seen)));
    }

    [Fact]
    public void A_random_word_may_have_only_digits()
    {
        static RunResult Create(string code) =>
            Run(Changed("codes", $"'used': false, 'code': '{code}'", $"'used': true, 'code': '{code}'"));

        Assert.Equal(Equal, Specification.Of(run => Create(run == 1 ? "3fa9c1d0" : "b7720c4f")).Decide(Create("48151623")));
    }

    [Fact]
    public void A_time_that_starts_at_random_keeps_by_how_much_it_has_changed()
    {
        static RunResult Create(int run, int days) =>
            Run(Changed("passes", $"'until': '{Noon.AddDays(100 * run):O}'", $"'until': '{Noon.AddDays((100 * run) + days):O}'"));
        var specification = Specification.Of(run => Create(run, 30));

        Assert.Equal(Equal, specification.Decide(Create(7, 30)));
        Assert.Contains("until=* changed by + 60 d", specification.Describe(Create(7, 60)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_time_in_milliseconds_may_fall_on_a_whole_second()
    {
        static RunResult Create(DateTimeOffset time) =>
            Run(Changed("orders", $"'state': 1, 'at': '{time:O}'", $"'state': 2, 'at': '{time:O}'"));

        Assert.Equal(Equal, Specification.Of(run => Create(Noon.AddMilliseconds(-7 * run))).Decide(Create(Noon)));
    }

    [Fact]
    public void An_id_keeps_its_references_beside_a_duration_that_repeats()
    {
        static RunResult Create(int duration, bool isLinked = true)
        {
            var id = Guid.NewGuid();
            return Run(
                [Added("orders", $"'id': '{id}'"), Added("log", $"'text': '{(isLinked ? id : Guid.NewGuid())} took {duration} ms'")]);
        }

        var specification = Specification.Of(run => Create(run)).Add("A", 3, _ => Create(1));

        Assert.Equal(Equal, specification.Decide(Create(7)));
        Assert.Equal(Wrong, specification.Decide(Create(7, isLinked: false)));
    }

    [Theory]
    [InlineData(0, 0, Equal)]
    [InlineData(1, 1, Equal)]
    [InlineData(0, 1, Wrong)]
    public void Equal_rows_may_come_in_any_order_but_not_swap_a_generated_value(int order, int token, string verdict)
    {
        static RunResult Create(int order, int token)
        {
            Guid[] orders = [Guid.NewGuid(), Guid.NewGuid()], tokens = [Guid.NewGuid(), Guid.NewGuid()];
            ResultRow Row(string table, int one, int other) => Added(table, $"'order': '{orders[one]}', 'token': '{tokens[other]}'");
            return Run([Row("orders", 0, 0), Row("orders", 1, 1), Row("payments", order, token), Row("payments", 1 - order, 1 - token)]);
        }

        Assert.Equal(verdict, Specification.Of(_ => Create(0, 0)).Decide(Create(order, token)));
    }

    private static RunResult Note(string text) => Run([Added("notes", $"'text': '{text}'")]);

    private static string Format(DateTimeOffset time, string format) => format switch
    {
        "seconds" => $"{time.ToUnixTimeSeconds()}",
        "fraction" => $"{time.ToUnixTimeSeconds()}.25",
        "milliseconds" => $"{time.ToUnixTimeMilliseconds()}",
        "microseconds" => $"{time.ToUnixTimeMilliseconds()}000",
        "ticks" => $"{time.Ticks}",
        _ => time.ToString(format, CultureInfo.InvariantCulture),
    };
}
