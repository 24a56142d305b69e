using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>Adds to the output of a failed test what the kits have noticed about the state in which it began.</summary>
internal sealed class StateHints(TopologyLease lease) : TestStep
{
    private readonly List<string> _hints = [];

    public override async Task BeginAsync()
    {
        if (lease.IsShared || lease.SharesData)
        {
            return;
        }

        LibraryWork.EnterPolling();
        foreach (var kit in lease.TestBed.Services.GetServices<KitStateHints>())
        {
            _hints.AddRange((await kit.FindAsync(lease.Run.CancellationToken).ConfigureAwait(false)).OfType<string>());
        }
    }

    public override Task ExamineAsync(TestEnd end)
    {
        if (end.Outcome == TestOutcome.Failed)
        {
            _hints.ForEach(hint => lease.Run.WriteOutput($"[{lease.Topology.Name}] hint: {hint}"));
        }

        return Task.CompletedTask;
    }
}
