using Armadillo.Testing.Kits;
using Armadillo.Testing.Logs;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>Adds to the output of a failed test what the kits recommend for the errors of their servers.</summary>
internal sealed class FailureAdvice(TopologyLease lease) : TestStep
{
    private IReadOnlyList<(Instance Instance, LogMark Mark)> _logMarks = [];

    public override Task BeginAsync()
    {
        if (lease.TestBed.Services.GetService<KitAdvice>() is not null)
        {
            _logMarks = [.. lease.Topology.Instances.Select(instance => (instance, instance.Log.Mark()))];
        }

        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        if (end.Outcome == TestOutcome.Failed)
        {
            foreach (var advice in KitAdvice.Find(lease.TestBed.Services, text => IsInFailure(text) || IsInLog(text)))
            {
                lease.Run.WriteOutput($"[{lease.Topology.Name}] hint: {advice}");
            }
        }

        return Task.CompletedTask;

        bool IsInFailure(string text) => end.FailureChain.Any(e => e.Message.Contains(text, StringComparison.Ordinal));
    }

    /// <summary>A test that only gets status 500 from its application does not see the error.</summary>
    private bool IsInLog(string text) => _logMarks.Any(log => log.Instance.Log.Find(new LogScanner([text], []), log.Mark, 1).Count > 0);
}
