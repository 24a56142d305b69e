using System.Text;
using Armadillo.Testing.Sweeps.Suites;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class AcceptedFileTests : IDisposable
{
    private const string Reviewed = """{ "route": "POST /a", "sweep": "races", "finding": "F", "reason": "Geprüft." }""";
    private const string Added = """  {"route":"POST /größe","sweep":"races","finding":"F","reason":""}""";

    private static readonly AcceptedFinding _new = Finding("POST /größe");

    private readonly string _directory = Directory.CreateTempSubdirectory().FullName;

    private string FilePath => Path.Combine(_directory, AcceptedFindings.FileName);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("*", "POST /a", true)]
    [InlineData("*", "POST /a + PUT /b", true)]
    [InlineData("POST /api/*", "POST /api/orders/{id} [v2]", true)]
    [InlineData("POST /api/*", "PUT /api/orders", false)]
    [InlineData("POST /api/*", "POST /api/orders + PUT /b", false)]
    [InlineData("* /api/*", "PUT /api/orders", true)]
    [InlineData("POST /a + *", "POST /a [v1] + PUT /b", true)]
    [InlineData("POST /a + *", "POST /a", false)]
    [InlineData("* + *", "POST /a", false)]
    [InlineData("* /hooks", "POST /hooks", false)]
    [InlineData("POST /files/{**path}", "POST /files/{**path}", true)]
    [InlineData("POST /files/{**path}", "POST /files/{id}/{path}", false)]
    [InlineData("* /files/{*path}", "POST /files/{*path}", false)]
    [InlineData("*/files/{*path}", "POST /files/{*path}", true)]
    [InlineData("POST /{id:regex(a{{2}}b*)}", "POST /{id:regex(a{{2}}bc)}", false)]
    [InlineData("POST /a [*.example.org]", "POST /a [admin.example.org]", false)]
    [InlineData("POST /orders/{*}", "POST /orders/*", true)]
    [InlineData("POST /orders/{*}", "POST /orders/export", false)]
    [InlineData("POST /orders/*", "POST /orders/*", true)]
    public void A_star_stands_for_any_text_unless_it_is_part_of_a_name(string entry, string route, bool isAccepted) =>
        Assert.Equal(isAccepted, new AcceptedFindings("", [Finding(entry) with { Reason = "R" }]).Use(Finding(route)) is not null);

    [Theory]
    [InlineData("POST /orders/*/ship", "POST /orders/{*}/ship")]
    [InlineData("POST /files/{**path} [*.org]", "POST /files/{**path} [*.org]")]
    public void A_printed_entry_has_no_wildcard(string route, string printed)
    {
        Assert.Equal(printed, Finding(route).ToEntry().Route);
        Assert.False(new EntryRoute(printed).HasWildcard);
    }

    [Fact]
    public void Letter_case_and_spaces_around_a_value_do_not_matter()
    {
        File.WriteAllText(FilePath, """[{ "Route": " post /A\u00a0", "sweep": " RACES ", "finding": "\tf ", "reason": "R" }]""");

        Assert.NotNull(AcceptedFindings.Load(FilePath).Use(Finding("POST /a")));
    }

    [Fact]
    public void A_misspelled_sweep_is_refused_with_the_valid_ones()
    {
        File.WriteAllText(FilePath, $"[{Reviewed}, {Reviewed.Replace("races", "race", StringComparison.Ordinal)}]");

        var refusal = Assert.Throws<ConfigurationException>(() => AcceptedFindings.Load(FilePath));

        Assert.Matches("Entry 2 of .* has the sweep 'race'; it must be races or lost-responses", refusal.Message);
    }

    [Theory]
    [InlineData("[]", $"[\n{Added}\n]")]
    [InlineData($"[{Reviewed}]\n", $"[{Reviewed},\n{Added}\n]\n")]
    [InlineData($"[\n  {Reviewed},\n]", $"[\n  {Reviewed},\n{Added}\n]")]
    [InlineData($"// [a]\n[\n{Reviewed} // b, c]\n/* , */ ] // ]", $"// [a]\n[\n{Reviewed}, // b, c]\n/* , */\n{Added}\n] // ]")]
    [InlineData($"[{Reviewed} /* a */ , // b\n]", $"[{Reviewed} /* a */ , // b\n{Added}\n]")]
    public async Task An_entry_is_added_once_after_what_the_user_has_written(string before, string after)
    {
        await File.WriteAllTextAsync(FilePath, before);

        await new EntryWriter(FilePath).AddAsync([_new, _new]);
        await new EntryWriter(FilePath).AddAsync([_new]);

        Assert.Equal(after, await File.ReadAllTextAsync(FilePath));
        Assert.True(AcceptedFindings.Load(FilePath).Contains(_new));
        Assert.Null(AcceptedFindings.Load(FilePath).Use(_new));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public async Task A_file_keeps_its_text_and_its_line_ends_and_becomes_UTF_8(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        await File.WriteAllTextAsync(FilePath, $"[\r\n{Reviewed}\r\n]\r\n", encoding);

        await new EntryWriter(FilePath).AddAsync([_new, Finding("POST /a")]);

        var expected = Encoding.UTF8.GetBytes($"[\r\n{Reviewed},\r\n{Added}\r\n]\r\n");
        Assert.Equal(expected, await File.ReadAllBytesAsync(FilePath));
        Assert.Equal("Geprüft.", AcceptedFindings.Load(FilePath).Use(Finding("POST /a"))?.Reason);
    }

    [Fact]
    public async Task A_file_with_a_comment_in_a_code_page_opens_and_is_not_rewritten()
    {
        var content = Encoding.Latin1.GetBytes($"// Geprüft\n[{Reviewed}]");
        await File.WriteAllBytesAsync(FilePath, content);
        var writer = new EntryWriter(FilePath);

        await writer.AddAsync([_new]);

        Assert.True(AcceptedFindings.Load(FilePath).Contains(Finding("POST /a")));
        Assert.EndsWith("Save the file as UTF-8.", writer.Failure, StringComparison.Ordinal);
        Assert.Equal(content, await File.ReadAllBytesAsync(FilePath));
    }

    [Fact]
    public async Task Writers_that_share_a_missing_file_lose_no_entry_and_leave_no_other_file()
    {
        Assert.Empty(AcceptedFindings.Load(FilePath, mayBeMissing: true).Entries);

        await Task.WhenAll(Enumerable.Range(0, 6)
            .Select(number => Task.Run(() => new EntryWriter(FilePath).AddAsync([_new, Finding($"POST /{number}")]))));

        Assert.Equal(7, AcceptedFindings.Load(FilePath).Entries.Count);
        Assert.Equal([FilePath], Directory.GetFiles(_directory));
    }

    [Fact]
    public async Task A_file_that_has_been_broken_during_the_run_is_left_alone()
    {
        await File.WriteAllTextAsync(FilePath, "[{");
        var writer = new EntryWriter(FilePath);

        await writer.AddAsync([_new]);

        Assert.NotNull(writer.Failure);
        Assert.Equal("[{", await File.ReadAllTextAsync(FilePath));
    }

    private static AcceptedFinding Finding(string route) => new(route, SweepKinds.Races, "F");
}
