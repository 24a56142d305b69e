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
        Assert.Equal(Text + "🦔", TextFile.Decode(Encoding.GetEncoding(encoding).GetBytes(mark + Text + "🦔"), "a.json"));

    [Fact]
    public void An_empty_file_has_no_text() => Assert.Empty(TextFile.Decode([], "a.json"));

    [Fact]
    public void A_replacement_character_in_UTF_8_is_text() => Assert.Equal("\uFFFD", TextFile.Decode("\uFFFD"u8, "a.json"));

    [Theory]
    [InlineData(Text)]
    [InlineData("café")]
    public void Latin_1_is_refused(string text) => AssertRefused(Encoding.Latin1.GetBytes(text));

    [Fact]
    public void Latin_1_after_a_byte_order_mark_is_refused() => AssertRefused([0xEF, 0xBB, 0xBF, .. Encoding.Latin1.GetBytes(Text)]);

    [Theory]
    [InlineData("utf-16", "ASCII")]
    [InlineData("utf-16", Text)]
    [InlineData("utf-16BE", Text)]
    [InlineData("utf-32", Text)]
    public void Wide_characters_without_a_byte_order_mark_are_refused(string encoding, string text) =>
        AssertRefused(Encoding.GetEncoding(encoding).GetBytes(text));

    [Fact]
    public void Truncated_UTF_16_is_refused() => AssertRefused(Encoding.Unicode.GetBytes($"\uFEFF{Text}end")[..^1]);

    private static void AssertRefused(byte[] content) => Assert.Equal(
        "a.json: the text is not valid UTF-8, nor UTF-16 with a byte order mark. Save the file as UTF-8.",
        Assert.Throws<InvalidDataException>(() => TextFile.Decode(content, "a.json")).Message);
}
