using System.Text;
using Armadillo.Testing.ArangoDb.Migrations;

namespace Armadillo.Testing.ArangoDb.Tests.Migrations;

public sealed class DocumentReaderTests
{
    private const string Books = "{\"title\":\"Émile\"}\r\n{\"title\":\"雪国\"}\r\n";

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16LE")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void A_byte_order_mark_selects_the_encoding(string name)
    {
        var encoding = Encoding.GetEncoding(name);

        Assert.Equal([(1, "Émile"), (2, "雪国")], Read([.. encoding.Preamble, .. encoding.GetBytes(Books)]));
    }

    [Theory]
    [InlineData("latin1", Books, "books.json: the text is not valid UTF-8")]
    [InlineData("utf-16LE", Books, "books.json: the text is not valid UTF-8")]
    [InlineData("utf-16LE", "{}", "UTF-16 without a byte order mark")]
    public void Another_encoding_is_named_as_the_cause(string name, string text, string expected)
    {
        var problem = Assert.Throws<MigrationException>(() => Read(Encoding.GetEncoding(name).GetBytes(text)));

        Assert.Contains(expected, problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Half_of_a_surrogate_pair_in_UTF_16_is_refused()
    {
        byte[] content = [.. Encoding.Unicode.GetBytes("\uFEFF{\"title\":\""), 0x00, 0xD8, .. Encoding.Unicode.GetBytes("a\"}")];

        var problem = Assert.Throws<MigrationException>(() => Read(content));

        Assert.Contains("not valid UTF-8 or UTF-16", problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[{\"title\":\"a\"},\n7]", "line 2: this is not a JSON object")]
    [InlineData("[{\"title\":\"a\"},\n{\"title\":\"b\"}", "line 2: this is not valid JSON")]
    [InlineData("{\"title\":\"a\"}\n{\"title\":", "line 2: this is not valid JSON")]
    public void A_text_that_is_cut_off_or_has_no_objects_gives_its_line(string text, string expected)
    {
        var problem = Assert.Throws<MigrationException>(() => Read(Encoding.UTF8.GetBytes(text)));

        Assert.Contains(expected, problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_compressed_file_that_is_cut_off_anywhere_is_refused()
    {
        var whole = DataFolder.Compress(string.Concat(Enumerable.Repeat(Books, 3)));

        Assert.Equal(6, Read(whole).Count);
        for (var length = 2; length < whole.Length; length++)
        {
            Assert.Throws<MigrationException>(() => Read(whole[..length]));
        }
    }

    [Theory]
    [InlineData("", "\n", "")]
    [InlineData("[", ",\n", "]")]
    public void Documents_of_any_size_keep_their_text_and_line_across_buffers(string start, string separator, string end)
    {
        var random = new Random(103);
        var titles = Enumerable.Range(0, 300).Select(_ => string.Concat(Enumerable.Repeat("é🦔", random.Next(1 << random.Next(16)))))
            .ToList();
        var text = start + string.Join(separator, titles.Select(title => $$"""{"title":"{{title}}"}""")) + end;

        Assert.Equal(titles.Select((title, index) => (index + 1, title)), Read(Encoding.UTF8.GetBytes(text)));
    }

    [Fact]
    public void The_first_document_of_a_large_file_is_read_without_the_rest()
    {
        using var folder = new DataFolder { ["books.json"] = string.Concat(Enumerable.Repeat(Books, 200_000)) };
        using var reader = new DocumentReader(MigrationFile.From(Path.Combine(folder.Path, "books.json"), "books.json"));
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.True(reader.Read());

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1_000_000);
    }

    private static List<(int Line, string Title)> Read(byte[] content)
    {
        using var folder = new DataFolder();
        using var reader = new DocumentReader(MigrationFile.From(folder.Write("books.json", content), "books.json"));
        var documents = new List<(int, string)>();
        while (reader.Read())
        {
            documents.Add((reader.Line, reader.Current.GetProperty("title").GetString()!));
        }

        return documents;
    }
}
