using System.Security.Cryptography;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>Each masked value that an action writes is a new id, time or token, has a known change, or is a blind spot.</summary>
public sealed class BlindSpotTests
{
    [Theory]
    [InlineData("0b7f3c52-6f0e-4a51-9d57-3f1f0a9c1e11", "5d1c8e90-22b4-4c7a-8a3e-7be2c4d6f022", "")]
    [InlineData("A7X9Q2", "K3M8ZZ", "")]
    [InlineData("sk_live_4eC39HqLyjWDarjtT1zdp7dc", "sk_live_9aB11KkPzzQEbsmuU2yfq8eh", "")]
    [InlineData("01KDQ3ZJ8N5V7XQ2M4T6W9RYAB", "01KDQ3ZJ9P1C3HE5G7K8N2SZDF", "")]
    [InlineData("7312459823412345856", "7312459823498345123", "")]
    [InlineData("2031-05-01T10:00:00Z", "2029-02-11T08:30:00Z", "notes.text")]
    [InlineData("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", "")]
    [InlineData("Paid on 3/1/2026 11:59:58 AM", "Paid on 3/1/2026 11:59:59 AM", "")]
    [InlineData("export_20260301_115958.csv", "export_20260301_115959.csv", "")]
    [InlineData(
        "AQAAAAIAAYagAAAAEHq0mJ3v1dWcT8uXoR2kLz9Yb4nE6sGfP7aV5iCjDtMwK0xZrNe3yUhB8gQlS1oFvA==",
        "AQAAAAIAAYagAAAAEKp7Wd2sX9cLf4TnYb1uGz6eR3mHvJ8qA5iOoD0yCtNkBx7wZrE2gUa9jPlM4hVsIQ==",
        "")]
    [InlineData("$123.45", "$246.90", "notes.text")]
    [InlineData("2027-03-04", "2029-11-17", "notes.text")]
    [InlineData("080710f4031a10a93c5e71b2d84f60", "080710f4031a1017e0c2ab95d3467b", "notes.text")]
    [InlineData("48151", "62342", "notes.text")]
    [InlineData("12.50", "99.95", "notes.text")]
    [InlineData("control", "treatment", "notes.text")]
    [InlineData("Johnson", "Miller", "notes.text")]
    [InlineData("IN_REVIEW", "ON_HOLD", "notes.text")]
    [InlineData("took 12ms", "took 1250ms", "notes.text")]
    [InlineData("1.q8Zx81kPwVa7Hn2mm", "1.Tb45ooLsRr9uWe3Kd", "notes.text")]
    public void A_new_value_is_no_blind_spot_only_if_it_is_an_id_a_time_or_a_token(string first, string second, string expected) =>
        Assert.Equal(expected, Specification.Of(run => Run([Added("notes", $"'text': '{(run == 1 ? first : second)}'")])).ListBlindSpots());

    [Theory]
    [InlineData(true, "wallets.cents")]
    [InlineData(false, "")]
    public void A_number_that_changes_by_a_random_amount_is_a_blind_spot(bool isAmountRandom, string expected)
    {
        var specification = Specification.Of(run => Run(
        [
            Added("top_ups", "'id': 1"),
            .. Changed("wallets", $"'cents': {20_000 * run}", $"'cents': {(20_000 * run) + (isAmountRandom ? 1234 * run : 500)}"),
        ]));

        Assert.Equal(expected, specification.ListBlindSpots());
    }

    [Fact]
    public void Random_test_data_that_the_action_leaves_alone_is_no_blind_spot_and_must_stay()
    {
        string[] names = ["", "Ann Ames", "Bob van Birch", "Cy"];
        RunResult Create(int run, string? name = null) =>
            Run(Changed("users", $"'name': '{names[run]}', 'state': 1", $"'name': '{name ?? names[run]}', 'state': 2"));
        var specification = Specification.Of(run => Create(run));

        Assert.Equal(("", "equal"), (specification.ListBlindSpots(), specification.Decide(Create(3))));
        Assert.Equal("WrongData", specification.Decide(Create(3, "Dee")));
    }

    [Theory]
    [InlineData("kept", "sessions.value")]
    [InlineData("returned", "")]
    [InlineData("logged", "sessions.value")]
    [InlineData("first", "")]
    [InlineData("uuid", "")]
    public void A_generated_value_that_replaces_another_is_a_blind_spot_unless_it_is_handed_out(string kind, string expected)
    {
        string Generate() => kind == "uuid" ? $"{Guid.NewGuid()}" : RandomNumberGenerator.GetHexString(64);
        var specification = Specification.Of(_ =>
        {
            var (before, after) = (kind == "first" ? "null" : $"'{Generate()}'", Generate());
            var history = Added("history", $"'value': '{(kind == "logged" ? after : "")}'");
            return Run(
                [history, .. Changed("sessions", $"'value': {before}", $"'value': '{after}'")], Told(200, kind == "returned" ? after : ""));
        });

        Assert.Equal(expected, specification.ListBlindSpots());
    }

    [Fact]
    public void A_lifetime_with_jitter_and_a_new_token_before_the_others_of_a_list_are_no_blind_spots()
    {
        static RunResult Create(int run)
        {
            var (old, fresh) = (RandomNumberGenerator.GetHexString(40), RandomNumberGenerator.GetHexString(40));
            var entry = Added(Keys("price"), $"'key': 'price:1', 'expires': '{Noon.AddMinutes(50 * run):O}'");
            return Run([entry, .. Changed("users", $"'tokens': ['{old}']", $"'tokens': ['{fresh}', '{old}']")]);
        }

        Assert.Empty(Specification.Of(Create).ListBlindSpots());
    }

    [Fact]
    public void A_record_that_one_action_adds_and_the_next_changes_counts_as_changed()
    {
        static RunResult Create(int? second) => Run(
            [Added("sessions", $"'id': 1, 'value': '{RandomNumberGenerator.GetHexString(64)}'")],
            Told(200),
            second is { } status ? Told(status) : null);

        Assert.Equal("sessions.value", Specification.OfCopies(_ => Create(null), _ => Create(200)).ListBlindSpots());
    }

    [Fact]
    public void Content_that_is_compared_by_its_hash_is_a_blind_spot_if_the_hash_varies()
    {
        static RunResult Create(int run)
        {
            var content = new ContentBuffer();
            content.Append([.. new byte[ContentBuffer.Capacity], (byte)run]);
            return Run([]).With(Call("POST", "/reports", $"{content}"));
        }

        Assert.Equal("partner.body", Specification.Of(Create).ListBlindSpots());
        Assert.Empty(Specification.Of(_ => Create(1)).ListBlindSpots());
    }

    [Fact]
    public void A_blind_spot_moves_from_the_masks_to_what_is_not_compared_and_Ignore_acknowledges_it()
    {
        static RunResult Create(int run) => Run([Added("stats", $"'id': '{Guid.NewGuid()}', 'took': {run}")]);
        var summary = Specification.Of(Create).Summarize(Create(3));

        Assert.Contains(
            "Masked: generated values in stats.id.\nNot compared: stats.took, which has another value in each run",
            $"{summary}",
            StringComparison.Ordinal);
        Assert.Equal(
            ", apart from 1 blind spot (stats.took: use fixed test data or an invariant),", VerdictSummary.DescribeReservation(summary));
        Assert.Empty(Specification.Of(Create, new VerdictRules { Ignore = ["stats.took"] }).ListBlindSpots());
    }
}
