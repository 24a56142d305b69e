using System.Text;

namespace Armadillo.Testing.Tests.Configuration;

public sealed class FileEncodingTests : IDisposable
{
    private const string Settings = "{\n  \"RootDirectory\": \"Zürich\"\n}";

    private readonly TestConfiguration _configuration = new();

    public void Dispose() => _configuration.Dispose();

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-32BE")]
    public void A_file_with_a_byte_order_mark_gives_the_right_text(string encoding)
    {
        var root = Directory.CreateDirectory(Path.Combine(_configuration.Directory, "Zürich")).FullName;
        Write(encoding, "\uFEFF" + Settings);

        Assert.Equal(root, _configuration.GetOptions().RootDirectory);
    }

    [Theory]
    [InlineData("latin1", "line 2: the text is not valid UTF-8")]
    [InlineData("utf-16", "line 1: the text contains a zero byte")]
    public void Another_encoding_is_refused(string encoding, string problem)
    {
        Write(encoding, Settings);

        Assert.StartsWith($"<dir>/armadillo.json, {problem}", Assert.Single(_configuration.GetProblems()), StringComparison.Ordinal);
    }

    [Fact]
    public void Latin_1_in_a_comment_does_not_matter()
    {
        Write("latin1", "{\n  // für Zürich\n  \"MaxKeptDirectories\": 3, /* größer */\n} // schön");

        Assert.Equal(3, _configuration.GetOptions().MaxKeptDirectories);
    }

    private void Write(string encoding, string text) =>
        File.WriteAllBytes(Path.Combine(_configuration.Directory, "armadillo.json"), Encoding.GetEncoding(encoding).GetBytes(text));
}
