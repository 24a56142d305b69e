using System.Text.Json;
using Armadillo.Testing.FailureData;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Tests.FailureData;

public sealed class ChangeReportTests
{
    private readonly SecretMask _mask = new(directory: "\0");

    [Fact]
    public async Task A_row_has_its_key_and_what_the_test_has_written()
    {
        var output = await DescribeAsync(
            [new { name = "tea", id = 1, stock = 10 }, new { name = "rum", id = 2, stock = 1 }],
            [new { name = "tea", id = 1, stock = 9 }, new { name = "gin", id = 3, stock = (int?)null }]);

        Assert.Equal(
            """
            the test has changed 3 rows of db: items (1 changed, 1 added, 1 removed)
              changed items  id=1, stock: … -> 9
              added   items  id=3, name=gin, stock=NULL
              removed items  id=2
            """.ReplaceLineEndings("\n"),
            output);
    }

    [Theory]
    [InlineData("""[{ "id": 1, "iban": "seeded" }]""", """[{ "id": 1, "iban": null }]""", "id=1, iban: … -> NULL")]
    [InlineData("""[{ "id": 1, "pay": 98765 }]""", """[{ "id": 1, "pay": 1 }]""", "id=1, pay: … -> 1")]
    [InlineData("""[{ "id": 1, "iban": "seeded" }]""", """[{ "id": 2, "iban": "seeded" }]""", "added   items  id=2, iban=…")]
    [InlineData("""[{ "a": "seeded", "n": 0 }, { "a": "seeded too" }]""", """[{ "a": "seeded", "n": 1 }]""", "added   items  n=1, a=…")]
    [InlineData("""[{ "id": 1, "q": ["seeded", "seeded too"] }]""", """[{ "id": 1, "q": ["seeded too"] }]""", "q[1]: … -> (missing)")]
    public async Task A_seeded_value_that_is_overwritten_or_moved_is_not_shown(string before, string after, string shown)
    {
        var report = await CreateReportAsync(Parse(before), Parse(after));

        Assert.Contains(shown, report.ToOutput(hasBundle: true), StringComparison.Ordinal);
        Assert.DoesNotMatch("seeded|98765", report.ToOutput(hasBundle: true) + JsonSerializer.Serialize(report.ToSection()));

        static object[] Parse(string rows) => [.. JsonElement.Parse(rows).EnumerateArray().Cast<object>()];
    }

    [Fact]
    public void The_copy_of_a_seed_in_a_new_database_is_not_shown()
    {
        var (before, after) = (new DataSnapshot(), new DataSnapshot());
        before.Tables["shop.items"] = after.Tables["shop.items"] = Create("shop.items", """{ "name": "seeded" }""");
        after.Tables["copy.items"] = Create("copy.items", """{ "name": "seeded" }""", """{ "name": "written" }""");

        var output = new ChangeReport(DataChanges.Find("db", before, after), _mask).ToOutput(hasBundle: false);

        Assert.EndsWith("copy.items  name=…\n  added   copy.items  name=written", output, StringComparison.Ordinal);

        static RecordTable Create(string name, params string[] rows)
        {
            var table = new RecordTable("items", name);
            Array.ForEach(rows, table.Add);
            return table;
        }
    }

    [Theory]
    [InlineData("NULL", "\"NULL\"")]
    [InlineData("", "\"\"")]
    [InlineData("a, b", "\"a, b\"")]
    [InlineData("one\n::error::two", "\"one\\n::error::two\"")]
    [InlineData("\u001b[31m\u202e", @"\u001b[31m\u202e")]
    [InlineData("<b>Grüße</b>😀", "<b>Grüße</b>😀")]
    public async Task A_value_cannot_be_mistaken_for_anything_else(string text, string shown) =>
        Assert.EndsWith($"id=1, text={shown}", await DescribeAsync([], [new { id = 1, text }]), StringComparison.Ordinal);

    [Fact]
    public async Task Secrets_are_hidden_by_column_by_value_and_by_form()
    {
        _mask.Add(["open sesame"]);
        var row = new { id = 1, pin = 1234, credentials = new { value = "abc" }, note = "say open sesame", link = "/reset?code=hunter22" };

        var report = await CreateReportAsync([new { id = 1, pin = 4321 }], [row]);

        var all = report.ToOutput(hasBundle: true) + JsonSerializer.Serialize(report.ToSection());
        Assert.Contains("pin: *** -> ***", all, StringComparison.Ordinal);
        Assert.All(["1234", "4321", "abc", "sesame", "hunter22"], secret => Assert.DoesNotContain(secret, all, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("""{ "SMTPServerPassword": "hidden" }""", "SMTPServerPassword=***")]
    [InlineData("""{ "password_digest": "hidden" }""", "password_digest=***")]
    [InlineData("""{ "tokens": ["hidden"] }""", "tokens[0]=***")]
    [InlineData("""{ "name": "smtp_password", "value": "hidden" }""", "name=smtp_password, value=***")]
    [InlineData("""{ "key": "otp:ann", "value": { "code": 123456 } }""", "key=otp:ann, value.code=***")]
    [InlineData("""{ "name": "colour", "value": "red" }""", "name=colour, value=red")]
    [InlineData("""{ "CustomerVATRateID": 9, "passenger": "Ann" }""", "CustomerVATRateID=9, passenger=Ann")]
    [InlineData("""{ "password_changed_at": "2026-01-02T03:04:05" }""", "password_changed_at=2026-01-02T03:04:05")]
    [InlineData("""{ "total_tokens": 11, "TokenCount": 2, "pin_attempts": 3 }""", "total_tokens=11, TokenCount=2, pin_attempts=3")]
    [InlineData("""{ "pass_mark": 60, "PassRate": 0.75, "token_ttl": 30 }""", "pass_mark=60, PassRate=0.75, token_ttl=30")]
    [InlineData("""{ "pass_mark": "hidden", "pass_code": 1234, "pass": 1234 }""", "pass_mark=***, pass_code=***, pass=***")]
    [InlineData("""{ "key": "ann:tokens_used", "value": 7 }""", "key=ann:tokens_used, value=7")]
    [InlineData("""{ "key": "tokens:ann", "value": 123456 }""", "key=tokens:ann, value=***")]
    [InlineData("""{ "pin_code": 1234, "tokens": [1234], "all_tokens": "a b" }""", "pin_code=***, tokens[0]=***, all_tokens=***")]
    [InlineData("""{ "otp_tokens": "123456", "recovery_tokens": 83920174 }""", "otp_tokens=***, recovery_tokens=***")]
    public async Task Columns_keep_their_names_by_which_secrets_are_recognized(string row, string shown) =>
        Assert.EndsWith($"items  {shown}", await DescribeAsync([], [JsonElement.Parse(row)]), StringComparison.Ordinal);

    [Fact]
    public async Task Two_rows_without_a_key_or_a_common_value_are_not_one_changed_row() => Assert.Contains(
        "items (1 added, 1 removed)", await DescribeAsync([new { name = "tea" }], [new { name = "rum" }]), StringComparison.Ordinal);

    [Fact]
    public async Task Long_values_are_shown_where_they_differ()
    {
        var common = new string('x', 5000);

        var output = await DescribeAsync([new { id = 1, text = $"{common}old" }], [new { id = 1, text = $"{common}new" }]);

        Assert.EndsWith($"text: … -> …{common[..20]}new", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mass_update_is_cut_and_does_not_hide_a_single_insert()
    {
        var report = await CreateReportAsync(
            [.. Enumerable.Range(1, 30_000).Select(id => new { id, stock = 1 })],
            [.. Enumerable.Range(1, 30_001).Select(id => new { id, stock = 2 })]);

        var lines = report.ToOutput(hasBundle: true).Split('\n');
        Assert.Equal("the test has changed 30,001 rows of db: items (30,000 changed, 1 added)", lines[0]);
        Assert.Equal(["  added   items  id=30001, stock=2", "  and 29,993 more; see the failure bundle"], lines[8..]);
        var table = Assert.Single(report.ToSection().Tables!);
        Assert.Equal((1000, "added"), (table.Rows.Count, table.Rows[^1].Change));
        Assert.EndsWith("showing 1,000 of 30,001 rows", table.Title, StringComparison.Ordinal);
    }

    /// <summary>Such a reader returns an arbitrary part of the table, whose rows would look added and removed.</summary>
    [Fact]
    public async Task A_table_beyond_the_limit_of_its_reader_is_named_instead_of_compared()
    {
        var output = await DescribeAsync([new { id = 0 }], [.. Enumerable.Range(1, RecordTable.MaxRecords + 1).Select(id => new { id })]);

        Assert.Equal("the test has changed no row of db\n  not compared: items (more than 100,000 rows)", output);
    }

    private static Task<DataSnapshot> ReadAsync(object[] rows) => new SnapshotRead(new Reader(rows), Deadline.Never).RunAsync();

    private async Task<ChangeReport> CreateReportAsync(object[] before, object[] after) =>
        new(DataChanges.Find("db", await ReadAsync(before), await ReadAsync(after)), _mask);

    private async Task<string> DescribeAsync(object[] before, object[] after) =>
        (await CreateReportAsync(before, after)).ToOutput(hasBundle: false);

    private sealed class Reader(object[] rows) : RecordReader
    {
        public override Task ReadAsync(RecordSet records, CancellationToken cancellationToken)
        {
            var table = records.GetTable("items", "shop.items");
            table.KeyFields = ["id"];
            Array.ForEach(rows, row => table.Add(JsonSerializer.Serialize(row)));
            return Task.CompletedTask;
        }
    }
}
