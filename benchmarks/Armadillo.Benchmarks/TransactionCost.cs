using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Chaos;

namespace Armadillo.Benchmarks;

/// <summary>Prints how long the check of 100,000 generated transactions takes, for databases with different isolation.</summary>
internal static class TransactionCost
{
    private const int Count = 100_000;
    private const int Clients = 6;
    private const int Keys = 4;
    private const int AppendsPerKey = 32;

    /// <returns>The exit code.</returns>
    public static int Run()
    {
        foreach (var (name, maxLag) in new[] { ("serial", 0), ("stale-reads", 2) })
        {
            var history = Generate(maxLag);
            foreach (var level in new[] { IsolationGuarantee.Serializable, IsolationGuarantee.StrictSerializable })
            {
                var start = Stopwatch.GetTimestamp();
                var result = ListAppendChecker.Check(history, level);
                _ = result.ToString();
                var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
                Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{name} {level} {result.Verdict} {seconds:0.00} s"));
            }
        }

        return 0;
    }

    /// <param name="maxLag">How many of the latest appends a read may miss.</param>
    private static List<Operation<ListAppendStep[], ListAppendStep[]>> Generate(int maxLag)
    {
        var random = new Random(1);
        var lists = new (int Generation, int Length)[Keys];
        List<Operation<ListAppendStep[], ListAppendStep[]>> history = [];
        for (var index = 0; index < Count; index++)
        {
            var steps = new ListAppendStep[random.Next(1, 5)];
            for (var step = 0; step < steps.Length; step++)
            {
                var slot = random.Next(Keys);
                ref var list = ref lists[slot];
                if (list.Length == AppendsPerKey)
                {
                    list = (list.Generation + 1, 0);
                }

                var key = string.Create(CultureInfo.InvariantCulture, $"{slot}-{list.Generation}");
                var lag = Array.Exists(steps, earlier => earlier.Key == key) ? 0 : random.Next(maxLag + 1);
                steps[step] = random.Next(2) == 0
                    ? ListAppendStep.Append(key, ++list.Length)
                    : ListAppendStep.Read(key, [.. Enumerable.Range(1, Math.Max(0, list.Length - lag))]);
            }

            var input = Array.ConvertAll(steps, step => step with { Values = null });
            history.Add(new(index % Clients, input, steps, OperationOutcome.Succeeded, new(index), new(index + Clients - 1)));
        }

        return history;
    }
}
