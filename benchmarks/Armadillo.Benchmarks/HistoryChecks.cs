using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Chaos;

namespace Armadillo.Benchmarks;

/// <summary>
/// Prints a line for each of Jepsen's logs in a folder: its name, the verdict, and the milliseconds until the verdict and until the
/// message.
/// </summary>
internal static class HistoryChecks
{
    /// <summary>The runtime optimizes a method in the background, after it has been called for a while.</summary>
    private static readonly TimeSpan _warmUp = TimeSpan.FromSeconds(2);

    /// <returns>The exit code.</returns>
    public static int Run(string folder, bool warmsUp)
    {
        try
        {
            var histories = Directory.GetFiles(folder, "*.log", new EnumerationOptions { MatchCasing = MatchCasing.CaseInsensitive })
                .Order(StringComparer.Ordinal).Select(path => (Name: Path.GetFileName(path), History: JepsenLog.Read(path))).ToList();
            if (histories.Count == 0)
            {
                throw new FileNotFoundException($"{folder} has no file *.log.");
            }

            for (var (start, count) = (Stopwatch.GetTimestamp(), 0); warmsUp && Stopwatch.GetElapsedTime(start) < _warmUp; count++)
            {
                var history = histories[count % histories.Count].History;
                _ = Linearizability.Check(history, Model.Register, new() { Timeout = _warmUp }).ToString();
            }

            foreach (var (name, history) in histories)
            {
                var start = Stopwatch.GetTimestamp();
                var result = Linearizability.Check(history, Model.Register);
                var untilVerdict = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
                _ = result.ToString();
                var untilMessage = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
                var verdict = result.Verdict;
                var text = verdict switch { Verdict.Valid => "linearizable", Verdict.Violated => "not-linearizable", _ => "unknown" };
                Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{name} {text} {untilVerdict:0.000} {untilMessage:0.000}"));
            }

            return 0;
        }
        catch (Exception e) when (e is IOException or FormatException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine(e.Message);
            return 1;
        }
    }
}
