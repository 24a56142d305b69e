using System.Collections.Immutable;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Instances;

/// <summary>What sanitizers and valgrind have found in the instances of one topology.</summary>
internal sealed class SanitizerFindings(CrashOptions options, EventLog events, Workspace workspace)
{
    private ImmutableList<SanitizerReport> _all = [];

    /// <summary>All reports, oldest first.</summary>
    public IReadOnlyList<SanitizerReport> All => _all;

    /// <summary>Whether a stop with a report counts as clean.</summary>
    public bool AreTolerated => options.Sanitizers != SanitizerMode.FailTest;

    /// <summary>Takes the reports that are new, for the running test and the topology.</summary>
    public IReadOnlyList<SanitizerReport> Collect(Instance instance)
    {
        var reports = instance.Parts.Sanitizers.ReadNew()
            .ConvertAll(report => report with { Instance = instance.Name, Test = events.CurrentTest });
        if (reports.Count > 0)
        {
            ImmutableInterlocked.Update(ref _all, all => all.AddRange(reports));
            workspace.Keep($"{instance.Name}: {reports[0]}");
            reports.ForEach(report => events.Append(new Note(report.ToString()) { Instance = instance.Name }));
        }

        return reports;
    }
}
