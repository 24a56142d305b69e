using System.Diagnostics;
using Armadillo.Testing.ForeignServers;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Fails the test when a connection to a foreign server was refused, or an application of the fixture has used one.</summary>
internal sealed class ForeignServerResults(Topology topology, IServiceProvider services, LeasedTest test) : TestStep
{
    private long _beginTimestamp;
    private FixtureGuard _guard = null!;

    public override Task BeginAsync()
    {
        _beginTimestamp = Stopwatch.GetTimestamp();
        _guard = services.GetRequiredService<FixtureGuard>();
        return Task.CompletedTask;
    }

    public override Task EndAsync(TestEnd end)
    {
        var watches = ApplicationWatch.Of(topology);
        var refusals = ForeignServerGuard.Refused.Take(test.Run, _guard, failedSince: end.Failure is null ? null : _beginTimestamp);
        foreach (var message in watches.SelectMany(watch => watch.CollectFindings()).Select(use => use.Message).Union(refusals))
        {
            Report(message, end);
        }

        foreach (var watch in watches.Where(watch => !watch.IsCopy))
        {
            // A static fixture is never disposed.
            watch.UnusedServers.NoteUsedLinks();
            if (end.Outcome == TestOutcome.Failed && watch.UnusedServers.FindServersUsedOnlyElsewhere().FirstOrDefault() is { } server)
            {
                test.Report($"This application has not connected to {server}, but that of another class has. "
                    + "If a static field holds the client, use one application for the assembly.");
            }
        }

        return Task.CompletedTask;
    }

    private static void Report(string message, TestEnd end)
    {
        end.IsExplained = true;
        if (!end.FailureChain.Any(failure => failure.Message == message))
        {
            end.Problems.Add(new InvalidOperationException(message));
        }
    }
}
