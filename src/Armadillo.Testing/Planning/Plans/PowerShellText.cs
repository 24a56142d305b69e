namespace Armadillo.Testing.Plans;

/// <summary>Writes commands that can be pasted into PowerShell.</summary>
internal static class PowerShellText
{
    /// <summary>PowerShell also takes the typographic ones for quotes.</summary>
    private const string Quotes = "'\u2018\u2019\u201A\u201B";

    internal static string Call(string program, IEnumerable<string> arguments) =>
        string.Join(' ', ["&", Quote(program), .. arguments.Select(argument => IsPlain(argument) ? argument : Quote(argument))]);

    internal static string SetVariable(string name, string value) => $"${{env:{name}}} = {Quote(value)}";

    internal static string Quote(string text) =>
        $"'{string.Concat(text.Select(c => new string(c, Quotes.Contains(c, StringComparison.Ordinal) ? 2 : 1)))}'";

    /// <summary>PowerShell splits a word such as <c>-Dlog.level</c> at its dot, and drops a bare <c>--</c>.</summary>
    private static bool IsPlain(string word) => word is not ("" or "--")
        && word.All(c => char.IsAsciiLetterOrDigit(c) || (word[0] == '-' ? "-_=" : @"-_=./\:").Contains(c, StringComparison.Ordinal));
}
