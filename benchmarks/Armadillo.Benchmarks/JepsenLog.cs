using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Chaos;

namespace Armadillo.Benchmarks;

/// <summary>Reads the log of Jepsen's test of a register. The number of a line is its time.</summary>
internal static partial class JepsenLog
{
    private const string Key = "register";

    /// <exception cref="FormatException">A line is not an event of that test.</exception>
    public static List<Operation<RegisterCommand, RegisterResult>> Read(string path)
    {
        var history = new List<Operation<RegisterCommand, RegisterResult>>();
        var open = new Dictionary<int, int>();
        foreach (var (index, line) in File.ReadLines(path).Index().Where(line => !string.IsNullOrWhiteSpace(line.Item)))
        {
            var match = Event().Match(line.ToLowerInvariant());
            var (type, function, value) = (match.Groups["type"].Value, match.Groups["function"].Value, match.Groups["value"].Value);
            var process =
                match.Success ? int.Parse(match.Groups["process"].Value, CultureInfo.InvariantCulture) : throw Refuse("is no event");
            var time = new TimeSpan(index);
            if (type == "invoke")
            {
                // Unknown until its end is found, which an operation with :info never has.
                open[process] = history.Count;
                var command = Parse(function, value) ?? throw Refuse("has no valid value");
                history.Add(new(process, command, default, OperationOutcome.Unknown, time, time));
            }
            else if (!open.Remove(process, out var begun))
            {
                throw Refuse("ends an operation that has not begun");
            }
            else if (type != "info" && value != ":timed-out")
            {
                var (outcome, output) = (type, function) switch
                {
                    ("ok", "read") => (OperationOutcome.Succeeded, RegisterResult.Found(ParseValue(value))),
                    ("ok", _) => (OperationOutcome.Succeeded, RegisterResult.Applied),
                    (_, "cas") => (OperationOutcome.Succeeded, RegisterResult.Mismatch),
                    _ => (OperationOutcome.Failed, default),
                };
                history[begun] = history[begun] with { Outcome = outcome, Output = output, End = time };
            }

            FormatException Refuse(string problem) => new($"Line {index + 1} of {path} {problem}.");
        }

        return history;
    }

    private static RegisterCommand? Parse(string function, string value) =>
        (function, value.Trim('[', ']').Split(' ', StringSplitOptions.RemoveEmptyEntries)) switch
        {
            ("read", _) => RegisterCommand.Read(Key),
            ("write", [var written]) => RegisterCommand.Write(Key, ParseValue(written)),
            ("cas", [var expected, var written]) => RegisterCommand.CompareAndSet(Key, ParseValue(expected), ParseValue(written)),
            _ => null,
        };

    private static string? ParseValue(string text) => text == "nil" ? null : text;

    [GeneratedRegex(@"jepsen\.util\s+-\s+(?<process>[0-9]{1,9})\s+:(?<type>invoke|ok|fail|info)\s+:(?<function>read|write|cas)\s+"
        + @"(?<value>nil|-?[0-9]+|\[(?:nil|-?[0-9]+) +(?:nil|-?[0-9]+)\]|:timed-out)\s*$")]
    private static partial Regex Event();
}
