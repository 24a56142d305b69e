using Armadillo.Testing.TestLifetime.SetUps;

namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>Refuses a test that would lack the data of its set-up, or find that of another class. Explains doubtful cases.</summary>
internal sealed class ClassData(TopologyLease lease) : TestStep
{
    private IReadOnlyList<DataSource> _sources = [];

    private SetUpData Data => field ??= SetUpData.Of(lease.TestBed);

    private IReadOnlyList<SetUp> SetUps => lease.SetUp?.Chain ?? [];

    private IEnumerable<SetUpLease> OwnLeases => SetUps.Select(setUp => setUp.Servers.Find(lease.TestBed)).OfType<SetUpLease>();

    /// <summary>The set-ups of other classes that have written to these very servers.</summary>
    private IEnumerable<SetUpLease> OtherWriters => Data.Writers
        .Where(writer => writer.Origin!.Topology == lease.Topology && !_sources.Any(source => source.Writer == writer));

    public override Task BeginAsync()
    {
        if (Data.CreatingClass is { } creator && !SetUps.Contains(creator))
        {
            lease.Report(SetUpAdvice.CreatedBy(creator));
        }

        if (!Data.IsInUse)
        {
            return Task.CompletedTask;
        }

        _sources = Data.FindSources(lease.Topology, lease.SetUp);
        foreach (var note in Data.TakeNotes())
        {
            lease.Report(note);
        }

        foreach (var source in _sources.Where(source => source.Writer.Owner != source.SetUp))
        {
            lease.Report(SetUpAdvice.Inherited(source.SetUp, source.Writer.Owner));
        }

        if (FindObstacle() is { } obstacle)
        {
            throw SetUpAdvice.Refuse(lease.Topology.HideSecrets(obstacle));
        }

        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        if (end.Outcome == TestOutcome.Failed)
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

        foreach (var writer in _sources.Select(source => source.Writer))
        {
            if (writer.HasProvenWrites && writer.Baseline!.Topology != lease.Topology)
            {
                return SetUpAdvice.Replaced(writer.Owner);
            }
        }

        foreach (var other in OtherWriters)
        {
            if (other.LeakedServer is { } server)
            {
                return SetUpAdvice.Leaked(other.Owner, server);
            }

            if (other.SharedStartups.FirstOrDefault(IsMissingStartup) is { } startup)
            {
                return SetUpAdvice.MixedStartup(other.Owner, startup.Application!.Name);
            }
        }

        return null;
    }

    private bool IsMissingStartup(SetUpLease.Save startup) =>
        startup is { FollowsOwnData: true, IsProven: true } && lease.HostSearch?.FindsInAssembly(startup.Application!) is true;

    private IEnumerable<string> ListPossibleCauses()
    {
        foreach (var doubt in OwnLeases.Select(own => own.Doubt).OfType<string>())
        {
            yield return doubt;
        }

        foreach (var setUp in SetUps.Where(setUp => setUp.HasUsedEarlierTopology(lease.TestBed)))
        {
            yield return SetUpAdvice.Replaced(setUp);
        }

        // Only the first one can have been meant to prepare the servers for all.
        if (Data.Writers.FirstOrDefault() is { } first && OtherWriters.Contains(first))
        {
            yield return SetUpAdvice.OnlyForItsTests(first.Owner);
        }
    }
}
