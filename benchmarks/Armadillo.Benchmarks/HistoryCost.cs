using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Chaos;

namespace Armadillo.Benchmarks;

/// <summary>What it costs to record and to check a million operations on 1,000 keys.</summary>
internal static class HistoryCost
{
    private const int Operations = 1_000_000;
    private const int Keys = 1000;
    private const int Rounds = 7;

    public static Task RunAsync()
    {
        // First, so that the peak of the process is that of the check.
        var history = Simulate(clientsPerKey: 5);
        var start = Stopwatch.GetTimestamp();
        var result = Linearizability.Check(history, Model.Register);
        var time = Stopwatch.GetElapsedTime(start);
        using var process = Process.GetCurrentProcess();
        Console.WriteLine(
            $"{result} The check took {time.TotalSeconds:0.00} s; the process peaked at {process.PeakWorkingSet64 >> 20} MiB.");

        var (recording, clock) = (new Series("10^6 recorded operations"), new Series("10^6 pairs of timestamps"));
        for (var round = 0; round < Rounds; round++)
        {
            var recorded = new History<RegisterCommand, RegisterResult>();
            recording.Add(Time(() => recorded.Succeed(recorded.Begin(0, RegisterCommand.Write("key", "value")), RegisterResult.Applied)));
            clock.Add(Time(() => Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp())));
        }

        Series.Print(recording, clock);
        return Task.CompletedTask;
    }

    private static TimeSpan Time(Action action)
    {
        var start = Stopwatch.GetTimestamp();
        for (var count = 0; count < Operations; count++)
        {
            action();
        }

        return Stopwatch.GetElapsedTime(start);
    }

    /// <summary>Correct registers with overlapping operations. One in a hundred has an unknown outcome.</summary>
    private static History<RegisterCommand, RegisterResult> Simulate(int clientsPerKey)
    {
        var (history, random, states) = (new History<RegisterCommand, RegisterResult>(), new Random(1), new string?[Keys]);
        var names = Enumerable.Range(0, Keys).Select(key => $"key-{key}").ToArray();
        for (var number = 0; number < Operations; number++)
        {
            var (key, value) = (number % Keys, number.ToString(CultureInfo.InvariantCulture));
            var command = random.Next(4) switch
            {
                0 => RegisterCommand.Write(names[key], value),
                1 => RegisterCommand.CompareAndSet(names[key], random.Next(2) == 0 ? states[key] : "other", value),
                _ => RegisterCommand.Read(names[key]),
            };
            var (next, output) = Model.Register.Step(states[key], command);
            var outcome = random.Next(100) == 0 ? OperationOutcome.Unknown : OperationOutcome.Succeeded;
            states[key] = outcome == OperationOutcome.Succeeded || random.Next(2) == 0 ? next : states[key];
            var (start, end) = (number - random.Next(clientsPerKey * Keys), number + random.Next(clientsPerKey * Keys));
            history.Add(new(number % clientsPerKey, command, output, outcome, new TimeSpan(start), new TimeSpan(end)));
        }

        return history;
    }
}
