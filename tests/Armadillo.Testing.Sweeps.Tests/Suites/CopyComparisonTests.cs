using Armadillo.Testing.Sweeps.Suites;
using Armadillo.Testing.Sweeps.Tests.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Suites.SimulatedBank;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class CopyComparisonTests
{
    private static readonly LoggedRequest _read = Statement("SELECT", "accounts", "'ann'");
    private static readonly LoggedRequest _write = Statement("UPDATE", "accounts", "'ann'");

    [Fact]
    public void A_value_that_also_differs_between_copies_is_no_difference() =>
        Assert.Null(Compare(Run(Order("a1", "ann")), Run(Order("b2", "ann")), Run(Order("c3", "ann"))));

    [Fact]
    public void A_generated_value_does_not_hide_another_value_of_its_statement() => Assert.Equal(
        "its copy sends INSERT orders to db with other values",
        Compare(Run(Order("a1", "ann")), Run(Order("b2", "bob")), Run(Order("c3", "bob"))));

    [Fact]
    public void A_random_value_with_any_number_of_words_neither_is_nor_hides_a_difference()
    {
        Assert.Null(Compare(Run(Order("a/b c==", "ann")), Run(Order("def", "ann")), Run(Order("ghi", "ann"))));
        Assert.NotNull(Compare(Run(Order("a", "ann")), Run(Order("b c", "bob")), Run(Order("d e f", "bob"))));
        Assert.NotNull(Compare(Run(Order("a", "ann lee")), Run(Order("b", "ann")), Run(Order("c", "ann"))));
    }

    [Fact]
    public void A_statement_that_finds_other_rows_is_a_difference() => Assert.Equal(
        "its copy gets another result from SELECT accounts to db",
        Compare(Run(_read, _write), Run(Statement("SELECT", "accounts", "'ann'", "0 rows"), _write)));

    [Fact]
    public void A_loop_with_fewer_rounds_is_a_difference() =>
        Assert.Equal("its copy sends UPDATE accounts to db another number of times", Compare(Run(_write, _write), Run(_write)));

    [Fact]
    public void A_missing_write_is_a_difference() =>
        Assert.Equal("its copy does not send INSERT orders to db", Compare(Run(_write, Order("a1", "ann")), Run(_write)));

    [Fact]
    public void A_missing_read_is_a_difference_only_if_the_request_writes_its_table()
    {
        Assert.Equal("its copy does not send SELECT accounts to db", Compare(Run(_read, _write), Run(_write)));
        Assert.Null(Compare(Run(Statement("SELECT", "pg_type", ""), _write), Run(_write)));
    }

    [Fact]
    public void A_further_statement_is_a_difference_unless_it_reads_other_data_or_follows_a_message()
    {
        var message = Sample.Message("{}");

        Assert.Equal("its copy also sends SELECT accounts to db", Compare(Run(_write), Run(_read, _write)));
        Assert.Equal("its copy also sends INSERT orders to db", Compare(Run(_write), Run(_write, Order("a1", "ann"))));
        Assert.Null(Compare(Run(_write), Run(Statement("SELECT", "settings", ""), _write)));
        Assert.Null(Compare(Run(message), Run(message, _write)));
    }

    [Fact]
    public void Transfers_in_opposite_directions_have_other_values_in_common_than_two_in_one()
    {
        Assert.Equal(Common(Transfer("ann", "bob"), Transfer("ann", "bob")), Common(Transfer("eve", "joe"), Transfer("eve", "joe")));
        Assert.NotEqual(Common(Transfer("ann", "bob"), Transfer("ann", "bob")), Common(Transfer("ann", "bob"), Transfer("bob", "ann")));

        static CopyRun Transfer(string from, string to) => Run(Statement("UPDATE", "accounts", from), Statement("UPDATE", "accounts", to));
        static List<string> Common(CopyRun one, CopyRun other) => [.. RunValues.ListCommonValues(one, other)];
    }

    [Fact]
    public void One_round_of_a_loop_is_another_behavior_than_several()
    {
        Assert.NotEqual(Run(_write).DescribeBehavior(), Run(_write, _write).DescribeBehavior());
        Assert.Equal(Run(_write, _write).DescribeBehavior(), Run(_write, _write, _write).DescribeBehavior());
    }

    [Fact]
    public void The_body_of_a_call_is_compared()
    {
        var (original, copy) = (Sample.Call("POST", "/mails", "{'to':'ann'}"), Sample.Call("POST", "/mails", "{'to':'bob'}"));

        Assert.Equal("its copy sends POST /mails to partner with other values", Compare(Run(original), Run(copy)));
    }

    [Fact]
    public void A_generated_key_does_not_make_another_statement()
    {
        Assert.Null(Compare(Run(Set("kiwi")), Run(Set("plum")), Run(Set("lime"))));

        static LoggedRequest Set(string key) => Sample.Request($"SET session:{key}", writes: "session", server: "cache");
    }

    [Fact]
    public void Data_that_was_not_restored_is_a_difference_only_in_a_table_of_the_request()
    {
        Assert.Equal("its copy finds other data in accounts", Compare(From("accounts", "10"), From("accounts", "1000")));
        Assert.Null(Compare(From("orders", "10"), From("orders", "1000")));
        Assert.NotNull(Compare(From("orders", "10"), From("orders", "1000") with { MayReadAnything = true }));
        Assert.Null(Compare(From("accounts", "1"), From("accounts", "2"), From("accounts", "3")));

        static CopyRun From(string table, string digest) =>
            Run(_write) with { DataBefore = new Dictionary<DataColumn, string> { [new DataColumn("db", table, "column")] = digest } };
    }

    [Fact]
    public void A_write_that_looks_like_housekeeping_counts_only_if_it_comes_with_every_copy()
    {
        var withHeartbeat = Run(_write) with { HousekeepingEffects = [Statement("UPDATE", "leases", "")] };

        Assert.Equal("its UPDATE leases to db looks like background work of the application", Compare(withHeartbeat, withHeartbeat));
        Assert.Null(Compare(withHeartbeat, withHeartbeat, Run(_write)));
    }

    private static LoggedRequest Order(string id, string owner) => Statement("INSERT", "orders", $"('{id}', '{owner}')");

    private static CopyRun Run(params LoggedRequest[] statements) => new("200", "ann", statements);

    private static string? Compare(RequestRun original, CopyRun copy, params CopyRun[] further)
    {
        var comparison = new CopyComparison(original, copy);
        Array.ForEach(further, comparison.Add);
        return comparison.Describe();
    }
}
