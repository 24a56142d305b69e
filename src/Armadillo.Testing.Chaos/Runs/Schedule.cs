using System.Globalization;
using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Chaos.Reports;

namespace Armadillo.Testing.Chaos.Runs;

/// <summary>One fault of a schedule.</summary>
/// <param name="Number">Its number, from 1.</param>
/// <param name="Nemesis">What it does.</param>
/// <param name="Quiet">The time without a fault before it.</param>
/// <param name="Duration">How long it lasts.</param>
/// <param name="Seed">The seed of its own choices, which therefore stay the same when other faults are left out.</param>
internal sealed record ScheduledFault(int Number, Nemesis Nemesis, TimeSpan Quiet, TimeSpan Duration, int Seed);

/// <summary>The faults of a run. They follow from the seed, the nemeses and the durations, and from nothing that the servers do.</summary>
/// <param name="Seed">The seed.</param>
/// <param name="Faults">The faults that are applied.</param>
/// <param name="Planned">All faults. One that is left out keeps its time, so that no fault is blamed for what time alone does.</param>
internal sealed record Schedule(int Seed, IReadOnlyList<ScheduledFault> Faults, IReadOnlyList<ScheduledFault> Planned)
{
    private const string NoFaults = "none";

    /// <summary>More would take days, because each fault waits for the system to recover.</summary>
    private const int MaxFaults = 100_000;

    /// <summary>The time between the recovery from the last fault and the last reads.</summary>
    public TimeSpan FinalQuiet { get; init; }

    /// <summary>When the system had recovered from each fault in the run that is being shrunk, by the number of the fault.</summary>
    public IReadOnlyDictionary<int, TimeSpan> Recoveries { get; init; } = new Dictionary<int, TimeSpan>();

    /// <summary>The value of the environment variable for this schedule, for example <c>42</c> or <c>42:2,5</c>.</summary>
    public string Replay
    {
        get
        {
            var seed = Seed.ToString(CultureInfo.InvariantCulture);
            if (Faults.Count == Planned.Count)
            {
                return seed;
            }

            return $"{seed}:{(Faults.Count == 0 ? NoFaults : string.Join(',', Faults.Select(fault => fault.Number)))}";
        }
    }

    /// <summary>Creates the schedule that the options or the environment variable ask for. Each nemesis is used at least once.</summary>
    /// <exception cref="FormatException">The environment variable is not valid.</exception>
    public static Schedule Create(IReadOnlyList<Nemesis> nemeses, TimeSpan duration, ChaosOptions options)
    {
        var (replayedSeed, numbers) = Parse(options.Replay);
        var seed = options.Seed ?? replayedSeed ?? Random.Shared.Next();
        if (nemeses.Count == 0)
        {
            return new(seed, [], []) { FinalQuiet = duration };
        }

        var faults = Generate(nemeses, duration, options, new Random(seed));
        var schedule = new Schedule(seed, faults, faults) { FinalQuiet = options.QuietDuration };
        if (seed != replayedSeed || numbers is null)
        {
            return schedule;
        }

        if (numbers.Any(number => number > faults.Count))
        {
            throw new FormatException($"{ReportText.SeedVariable} is '{options.Replay}', but this schedule has only "
                + $"{ValueText.Count(faults.Count, "fault")}. Run only the test that printed it, with the same nemeses and durations.");
        }

        return schedule with { Faults = faults.FindAll(fault => numbers.Contains(fault.Number)) };
    }

    private static List<ScheduledFault> Generate(IReadOnlyList<Nemesis> nemeses, TimeSpan duration, ChaosOptions options, Random random)
    {
        var (faults, round, total) = (new List<ScheduledFault>(), new Queue<Nemesis>(), TimeSpan.Zero);
        while (true)
        {
            round = round.Count > 0 ? round : new(nemeses.OrderBy(_ => random.Next()));
            var (quiet, length) = (Vary(options.QuietDuration), Vary(options.FaultDuration));
            total += quiet + length;
            if (total > duration && faults.Count >= nemeses.Count)
            {
                return faults;
            }

            faults.Add(faults.Count < MaxFaults
                ? new ScheduledFault(faults.Count + 1, round.Dequeue(), quiet, length, random.Next())
                : throw new ArgumentException($"The run would have more than {ValueText.Count(MaxFaults, "fault")}.", nameof(duration)));
        }

        TimeSpan Vary(TimeSpan average) => average * (0.5 + random.NextDouble());
    }

    private static (int? Seed, IReadOnlyList<int>? Numbers) Parse(string? text)
    {
        // A value that is copied from the end of a sentence may have its period.
        var parts = text?.Trim().TrimEnd('.').Split(':', 2);
        return parts switch
        {
            null or [""] => (null, null),
            [var seed] => (ParseNumber(seed, int.MinValue), null),
            [var seed, NoFaults] => (ParseNumber(seed, int.MinValue), []),
            _ => (ParseNumber(parts[0], int.MinValue), [.. parts[1].Split(',').Select(number => ParseNumber(number, 1))]),
        };

        int ParseNumber(string part, int min) => int.TryParse(part, CultureInfo.InvariantCulture, out var number) && number >= min
            ? number
            : throw new FormatException(
                $"{ReportText.SeedVariable} is '{text}'. It must be a seed such as 42, or one with faults: 42:2,5.");
    }
}
