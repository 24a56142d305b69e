using System.Text;
using Armadillo.Testing.ContinuousIntegration;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class SourceExcerptTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData("utf-8", "\n")]
    [InlineData("utf-16", "\r\n")]
    [InlineData("latin1", "\r")]
    public void The_lines_around_a_call_site_are_shown_as_text(string encoding, string lineEnd)
    {
        string[] lines = ["far", "// é", "before", "Send<b>();", "after"];
        File.WriteAllText(_path, string.Join(lineEnd, lines), Encoding.GetEncoding(encoding));

        var html = Draw(4);

        Assert.Contains("3  before</span>\n<mark>    4  Send&lt;b&gt;();</mark>\n<span>    5  after", html, StringComparison.Ordinal);
        Assert.DoesNotContain("  far", html, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Send(\"known-value\");")]
    [InlineData("var apiKey = \"written-here\";")]
    [InlineData("const string AdminPassword = \"it is written here\";")]
    [InlineData("new NetworkCredential(\"service\", \"written-here\");")]
    [InlineData("// Authorization: Basic written+here==")]
    public void Secrets_are_masked(string line)
    {
        File.WriteAllText(_path, line);

        Assert.Contains("<mark>", Draw(1), StringComparison.Ordinal);
        Assert.DoesNotMatch("known-value|written.here", Draw(1));
    }

    [Fact]
    public void A_file_that_is_too_short_or_missing_is_left_out()
    {
        Assert.Empty(Draw(7));
        File.Delete(_path);
        Assert.Empty(Draw(1));
    }

    private string Draw(int line) =>
        SourceExcerpts.Draw([new SourceLocation(_path, line)], text => text.Replace("known-value", "***", StringComparison.Ordinal));
}
