namespace Examples;

/// <summary>Compares what an example prints with what its page shows.</summary>
internal static class Manual
{
    /// <param name="page">The path of the page below <c>docs</c>.</param>
    /// <param name="beginning">The first words of one of its <c>text</c> blocks.</param>
    /// <param name="output">What the example has printed.</param>
    public static void AssertShows(string page, string beginning, string output)
    {
        var text = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "docs", page)).ReplaceLineEndings("\n");
        var block = Assert.Single(text.Split("```text\n").Skip(1), rest => rest.StartsWith(beginning, StringComparison.Ordinal));

        Armadillo.Testing.ShownOutput.AssertIsPartOf(output, block.Split("```")[0]);
    }
}
