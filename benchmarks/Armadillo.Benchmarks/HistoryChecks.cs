using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Chaos;

namespace Armadillo.Benchmarks;

/// <summary>
/// Prints a line for each of Jepsen's logs in a folder: its name, the verdict, and the milliseconds of the check after warm-up.
/// </summary>
internal static class HistoryChecks
{
    /// <summary>The runtime optimizes a method in the background, after it has been called for a while.</summary>
    private static readonly TimeSpan _warmUp = TimeSpan.FromSeconds(2);

    /// <returns>The exit code.</returns>
    public static int Run(string folder)
    {
        try
        {
            var histories = Directory.GetFiles(folder, "*.log", new EnumerationOptions { MatchCasing = MatchCasing.CaseInsensitive })
                .Order(StringComparer.Ordinal).Select(path => (Name: Path.GetFileName(path), History: JepsenLog.Read(path))).ToList();
            if (histories.Count == 0)
            {
                throw new FileNotFoundException($"{folder} has no file *.log.");
            }

            for (var (start, count) = (Stopwatch.GetTimestamp(), 0); Stopwatch.GetElapsedTime(start) < _warmUp; count++)
            {
                Linearizability.Check(histories[count % histories.Count].History, Model.Register, new() { Timeout = _warmUp });
            }

            foreach (var (name, history) in histories)
            {
                var start = Stopwatch.GetTimestamp();
                var verdict = Linearizability.Check(history, Model.Register).Verdict;
                var time = Stopwatch.GetElapsedTime(start);
                var text = verdict switch { Verdict.Valid => "linearizable", Verdict.Violated => "not-linearizable", _ => "unknown" };
                Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{name} {text} {time.TotalMilliseconds:0.000}"));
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
