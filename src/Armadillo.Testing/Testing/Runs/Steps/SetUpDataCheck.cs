using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>Fails a test if the data of its own set-ups is missing, or if the servers hold that of another class.</summary>
internal sealed class SetUpDataCheck(TopologyLease lease) : TestStep
{
    private SetUpData Data => field ??= SetUpData.Of(lease.TestBed);

    /// <summary>The set-ups whose data the test must find: that of its class, and those of its collection or namespace.</summary>
    private IReadOnlyList<SetUp> SetUps => lease.SetUp?.Chain ?? [];

    private IEnumerable<SetUpLease> SetUpLeases => SetUps.Select(setUp => setUp.Servers.Find(lease.TestBed)).OfType<SetUpLease>();

    public override Task BeginAsync()
    {
        if (lease.SharesData)
        {
            return Task.CompletedTask;
        }

        foreach (var note in Data.TakeNotes())
        {
            lease.Test.Report(note);
        }

        if (!Data.IsInUse)
        {
            return Task.CompletedTask;
        }

        if ((FindLostData() ?? FindForeignData()) is { } problem)
        {
            throw SetUpAdvice.Refuse(lease.Topology.HideSecrets(problem));
        }

        if (SetUps.Select(setUp => setUp.OnceCalls.FindUncalledWork()).FirstOrDefault(problem => problem is not null) is { } uncalled)
        {
            throw uncalled;
        }

        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        if (end.Outcome == TestOutcome.Failed && !lease.SharesData)
        {
            foreach (var doubt in ListDoubts())
            {
                lease.WarnOnce(doubt);
            }
        }

        return Task.CompletedTask;
    }

    /// <summary>Returns why the servers lack the data that one of the test's set-ups wrote; null if no data is lost.</summary>
    private string? FindLostData()
    {
        if (SetUpLeases.FirstOrDefault(own => own.Failure is not null) is { } failed)
        {
            return SetUpAdvice.NotSaved(failed.Owner, failed.Failure!);
        }

        if (SetUpLeases.FirstOrDefault(own => own.HasProvenWrites && own.Baseline!.Topology != lease.Topology) is { } replaced)
        {
            return SetUpAdvice.Replaced(replaced.Owner, replaced.Baseline!.Topology);
        }

        return SetUpLeases.FirstOrDefault(own => own.HasUnsavedWrites)?.Doubt;
    }

    /// <summary>Finds data of another class that cannot be kept away from the test.</summary>
    private string? FindForeignData() => SetUpDoubts.FindOtherWriters(lease.TestBed, lease.SetUp)
        .Select(other => other.LeakedServer is { } server ? SetUpAdvice.Leaked(other.Owner, server) : null)
        .FirstOrDefault(problem => problem is not null);

    private IEnumerable<string> ListDoubts() =>
    [
        .. SetUpLeases.Select(own => own.Doubt).OfType<string>(),
        .. from setUp in SetUps
           let replaced = setUp.FindEarlierTopology(lease.TestBed)
           where replaced is not null
           select SetUpAdvice.Replaced(setUp, replaced),
    ];
}
