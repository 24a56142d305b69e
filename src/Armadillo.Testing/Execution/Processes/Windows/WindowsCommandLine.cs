using System.Text;

namespace Armadillo.Testing.Processes;

/// <summary>An executable and its arguments as one text, which is all that Windows passes to a process.</summary>
/// <param name="Executable">The file to start: cmd.exe for a batch file.</param>
/// <param name="Arguments">What follows it.</param>
/// <param name="Variables">Environment variables that the text refers to.</param>
internal sealed record WindowsCommandLine(string Executable, string Arguments, IReadOnlyList<KeyValuePair<string, string>> Variables)
{
    /// <summary>cmd.exe has no escape for a percent sign on its command line, but does not expand the value of a variable again.</summary>
    private const string PercentVariable = "ARMADILLO_PERCENT";
    private const int MaxBatchLength = 8191;

    /// <summary>Quotes the arguments so that the executable gets them unchanged, also from a batch file that passes them on.</summary>
    /// <exception cref="FormatException">Windows cannot pass an argument. The message has its position: the text may be secret.</exception>
    internal static WindowsCommandLine Create(string program, IReadOnlyList<string> arguments)
    {
        var isBatchFile = WindowsExecutable.IsBatchFile(program);
        foreach (var (index, argument) in arguments.Index())
        {
            if (argument.Contains('\0', StringComparison.Ordinal))
            {
                throw new FormatException($"argument {index + 1} of '{program}' contains a null character, which Windows cannot pass.");
            }

            if (isBatchFile && argument.AsSpan().ContainsAny('\r', '\n'))
            {
                throw new FormatException($"argument {index + 1} of '{program}' contains a line break, which cmd.exe cannot pass to a "
                    + "batch file. Use a file or an environment variable, or start the executable that the batch file starts.");
            }
        }

        if (!isBatchFile)
        {
            return new(program, string.Join(' ', arguments.Select(QuoteForExecutable)), []);
        }

        // No AutoRun commands, no expansion of !NAME!, and only the outer quotes are removed.
        var command = string.Join(' ', arguments.Select(QuoteForBatchFile).Prepend($"\"{program}\""));
        var text = $"/d /e:on /v:off /s /c \"{command.Replace("%", $"%{PercentVariable}%", StringComparison.Ordinal)}\"";
        var line = new WindowsCommandLine(Path.Combine(Environment.SystemDirectory, "cmd.exe"), text, [new(PercentVariable, "%")]);
        return line.ToString().Length <= MaxBatchLength ? line : throw new FormatException(
            $"the arguments of '{program}' exceed the {MaxBatchLength} characters that cmd.exe accepts. Put them into a file.");
    }

    public override string ToString() => Arguments.Length == 0 ? $"\"{Executable}\"" : $"\"{Executable}\" {Arguments}";

    private static string QuoteForExecutable(string argument) =>
        argument.Length > 0 && !argument.Any(c => c == '"' || char.IsWhiteSpace(c)) ? argument : Quote(argument, "\\\"");

    /// <summary>A quote is doubled, because cmd.exe takes one after a backslash for the end of the text, and would run the rest.</summary>
    private static string QuoteForBatchFile(string argument) =>
        argument.Length > 0 && argument.All(c => char.IsAsciiLetterOrDigit(c) || @"#$*+-./:?@\_".Contains(c, StringComparison.Ordinal))
            ? argument
            : Quote(argument, "\"\"");

    /// <summary>Follows the C runtime, for which backslashes are special only before a quote.</summary>
    private static string Quote(string argument, string escapedQuote)
    {
        var text = new StringBuilder("\"");
        var backslashes = 0;
        foreach (var character in argument)
        {
            _ = character == '"' ? text.Append('\\', backslashes).Append(escapedQuote) : text.Append(character);
            backslashes = character == '\\' ? backslashes + 1 : 0;
        }

        return text.Append('\\', backslashes).Append('"').ToString();
    }
}
