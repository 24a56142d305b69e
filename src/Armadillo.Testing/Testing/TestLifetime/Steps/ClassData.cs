using Armadillo.Testing.TestLifetime.SetUps;

namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>Refuses a test that would lack the data of its set-up, and reports the data that it gets from other classes.</summary>
internal sealed class ClassData(TopologyLease lease) : TestStep
{
    private StartingPoint _start = StartingPoint.None;

    private SetUpData Data => field ??= SetUpData.Of(lease.TestBed);

    private IReadOnlyList<SetUp> SetUps => lease.SetUp?.Chain ?? [];

    private IEnumerable<SetUpLease> OwnLeases => SetUps.Select(setUp => setUp.Servers.Find(lease.TestBed)).OfType<SetUpLease>();

    public override Task BeginAsync()
    {
        if (lease.SharesData)
        {
            return Task.CompletedTask;
        }

        if (Data.CreatingClass is { } creator && !SetUps.Contains(creator))
        {
            lease.Report(SetUpAdvice.CreatedBy(creator));
        }

        if (!Data.IsInUse)
        {
            return Task.CompletedTask;
        }

        _start = Data.FindStartingPoint(lease.Topology, lease.SetUp);
        foreach (var note in Data.TakeNotes())
        {
            lease.Report(note);
        }

        foreach (var work in _start.Inherited)
        {
            lease.Report(SetUpAdvice.Inherited(work));
        }

        foreach (var work in _start.Missing)
        {
            lease.Report(SetUpAdvice.NotInherited(work));
        }

        if (FindObstacle() is { } obstacle)
        {
            throw SetUpAdvice.Refuse(lease.Topology.HideSecrets(obstacle));
        }

        if (FindForeignData() is { } foreignData)
        {
            ReportForeignData(foreignData);
        }

        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        if (end.Outcome == TestOutcome.Failed && !lease.SharesData)
        {
            foreach (var cause in ListPossibleCauses())
            {
                lease.Run.WriteOutput($"[{lease.Topology.Name}] possible cause: {cause}");
            }
        }

        return Task.CompletedTask;
    }

    private string? FindObstacle()
    {
        if (OwnLeases.FirstOrDefault(own => own.Failure is not null) is { } failed)
        {
            return SetUpAdvice.NotSaved(failed.Owner, failed.Failure!);
        }

        if (OwnLeases.FirstOrDefault(own => own.HasProvenWrites && own.Baseline!.Topology != lease.Topology) is { } replaced)
        {
            return SetUpAdvice.Replaced(replaced.Owner);
        }

        return null;
    }

    /// <summary>Finds data of another class that cannot be kept away from the test.</summary>
    private ForeignData? FindForeignData()
    {
        foreach (var other in SetUpDoubts.FindOtherWriters(lease.TestBed, lease.SetUp, _start))
        {
            if (other.LeakedServer is { } server)
            {
                return new ForeignData(other.Owner, SetUpAdvice.Leaked(other.Owner, server));
            }

            if (other.SharedStartups.FirstOrDefault(IsMixedStartup) is { } startup)
            {
                return new ForeignData(other.Owner, SetUpAdvice.MixedStartup(other.Owner, startup.Application!.Name));
            }
        }

        return null;
    }

    private void ReportForeignData(ForeignData data)
    {
        if (lease.TestBed.Options.ClassSetUps == ClassSetUpMode.PerClass)
        {
            throw SetUpAdvice.Refuse(data.Message);
        }

        lease.Report(data.Message);
        if (Data.TryNoteWarning(data.Message))
        {
            data.Writer.Warn($"[{lease.Topology.Name}] warning: {data.Message}");
        }
    }

    private bool IsMixedStartup(SetUpLease.Save startup) =>
        startup is { FollowsOwnData: true, IsProven: true } && lease.HostSearch?.FindsInAssembly(startup.Application!) is true;

    private IEnumerable<string> ListPossibleCauses() =>
    [
        .. OwnLeases.Select(own => own.Doubt).OfType<string>(),
        .. SetUps.Where(setUp => setUp.HasUsedEarlierTopology(lease.TestBed)).Select(SetUpAdvice.Replaced),
        .. SetUpDoubts.ListPossibleCauses(lease.TestBed, lease.SetUp, _start),
    ];

    private sealed record ForeignData(SetUp Writer, string Message);
}
