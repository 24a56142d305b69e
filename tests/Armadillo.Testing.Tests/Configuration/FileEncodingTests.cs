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
    [InlineData("latin1", Settings)]
    [InlineData("latin1", "{} // für Zürich")]
    [InlineData("utf-16", "{}")]
    public void Another_encoding_is_refused(string encoding, string text)
    {
        Write(encoding, text);

        var problem = Assert.Single(_configuration.GetProblems());

        Assert.StartsWith("<dir>/armadillo.json: the text is not valid UTF-8", problem, StringComparison.Ordinal);
    }

    private void Write(string encoding, string text) =>
        File.WriteAllBytes(Path.Combine(_configuration.Directory, "armadillo.json"), Encoding.GetEncoding(encoding).GetBytes(text));
}
