using System.Text.RegularExpressions;

namespace Armadillo.Testing;

/// <summary>Checks output that the manual shows against the output of a real run.</summary>
internal static class ShownOutput
{
    /// <summary>Asserts that the output has each line of a block. In such a line, <c>…</c> stands for any text.</summary>
    public static void AssertIsPartOf(string output, string block)
    {
        var missing = block.Split('\n').Where(line => !Regex.IsMatch(output, ToPattern(line))).ToList();

        Assert.True(missing.Count == 0, $"The output lacks these lines:\n{string.Join('\n', missing)}\n\n{output}");
    }

    private static string ToPattern(string line) => string.Join(".*", line.Trim().Split('…').Select(Regex.Escape));
}
