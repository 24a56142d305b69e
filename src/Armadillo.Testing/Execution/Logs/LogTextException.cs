namespace Armadillo.Testing;

/// <summary>During a test, an instance logged a text that fails the test according to its spec.</summary>
public sealed class LogTextException(string instance, IReadOnlyList<string> lines)
    : Exception($"{instance} logged: {string.Join(Environment.NewLine + "  | ", lines ?? throw new ArgumentNullException(nameof(lines)))}")
{
    /// <summary>The last lines with such a text, at most 20 of each stream.</summary>
    public IReadOnlyList<string> Lines { get; } = lines;
}
