using System.Diagnostics;
using System.Runtime.CompilerServices;
using Armadillo.FailurePoints;

namespace Armadillo.Benchmarks;

/// <summary>A failure point that no test host has activated, against the loop around it.</summary>
internal static class FailurePointCost
{
    private const int Passes = 100_000_000;
    private const int Rounds = 9;

    public static Task RunAsync()
    {
        var (withPoint, withoutPoint) = (new Series("10^8 inactive points"), new Series("10^8 empty iterations"));
        for (var round = -3; round < Rounds; round++)
        {
            var (one, other) = (TimePoints(), TimeLoop());
            if (round >= 0)
            {
                withPoint.Add(one);
                withoutPoint.Add(other);
            }
        }

        Series.Print(withPoint, withoutPoint);
        var before = GC.GetAllocatedBytesForCurrentThread();
        TimePoints();
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        Console.WriteLine($"They allocate {allocated} bytes.");
        return Task.CompletedTask;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static TimeSpan TimePoints()
    {
        var begin = Stopwatch.GetTimestamp();
        for (var pass = 0; pass < Passes; pass++)
        {
            FailPoint.Hit("inactive");
        }

        return Stopwatch.GetElapsedTime(begin);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static TimeSpan TimeLoop()
    {
        var begin = Stopwatch.GetTimestamp();
        for (var pass = 0; pass < Passes; pass++)
        {
            GC.KeepAlive(null);
        }

        return Stopwatch.GetElapsedTime(begin);
    }
}
