using System.Text;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Tests.Kits;

public sealed class TextFileTests
{
    private const string Text = "first\r\nsecond\nZürich\n";

    [Theory]
    [InlineData("utf-8", "")]
    [InlineData("utf-8", "\uFEFF")]
    [InlineData("utf-16", "\uFEFF")]
    [InlineData("utf-16BE", "\uFEFF")]
    [InlineData("utf-32", "\uFEFF")]
    [InlineData("utf-32BE", "\uFEFF")]
    public void Unicode_is_read_without_its_byte_order_mark(string encoding, string mark) =>
        Assert.Equal(Text + "🦔\uFFFD", TextFile.Decode(Encoding.GetEncoding(encoding).GetBytes(mark + Text + "🦔\uFFFD"), "a.json"));

    [Fact]
    public void An_empty_file_has_no_text() => Assert.Empty(TextFile.Decode([], "a.json"));

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    [InlineData("\r")]
    public void Latin_1_is_refused_with_its_line(string lineEnd) => Assert.Equal(
        "a.json, line 3: the text is not valid UTF-8; it may be Latin-1 or another code page. Save the file as UTF-8.",
        GetProblem(Encoding.Latin1.GetBytes(Text.ReplaceLineEndings(lineEnd))));

    [Fact]
    public void Latin_1_after_a_byte_order_mark_is_refused() =>
        Assert.StartsWith("a.json, line 3: ", GetProblem([0xEF, 0xBB, 0xBF, .. Encoding.Latin1.GetBytes(Text)]), StringComparison.Ordinal);

    [Theory]
    [InlineData("utf-16", "ASCII")]
    [InlineData("utf-16", Text)]
    [InlineData("utf-16BE", Text)]
    [InlineData("utf-32", Text)]
    public void Wide_characters_without_a_byte_order_mark_are_refused(string encoding, string text) => Assert.Equal(
        "a.json, line 1: the text contains a zero byte, as UTF-16 without a byte order mark does. Save the file as UTF-8.",
        GetProblem(Encoding.GetEncoding(encoding).GetBytes(text)));

    [Fact]
    public void Truncated_UTF_16_is_refused() => Assert.Equal(
        "a.json, line 4: the text is not valid UTF-16, which its byte order mark announces. Save the file as UTF-8.",
        GetProblem(Encoding.Unicode.GetBytes($"\uFEFF{Text}end")[..^1]));

    private static string GetProblem(byte[] content) =>
        Assert.Throws<InvalidDataException>(() => TextFile.Decode(content, "a.json")).Message;
}
