using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Fails a test if the data of its own set-ups is missing, or if the servers hold that of another class.</summary>
internal sealed class SetUpDataCheck(TestBed testBed, Topology topology, SetUp? ofClass, LeasedTest test) : TestStep
{
    private SetUpData Data => field ??= SetUpData.Of(testBed);

    /// <summary>The set-ups whose data the test must find: that of its class, and those of its collection or namespace.</summary>
    private IReadOnlyList<SetUp> SetUps => ofClass?.Chain ?? [];

    private IEnumerable<SetUpLease> SetUpLeases => SetUps.Select(setUp => setUp.Servers.Find(testBed)).OfType<SetUpLease>();

    public override Task BeginAsync()
    {
        if (testBed.SharesData)
        {
            return Task.CompletedTask;
        }

        foreach (var note in Data.TakeNotes())
        {
            test.Report(note);
        }

        if (!Data.IsInUse)
        {
            return Task.CompletedTask;
        }

        if ((FindLostData() ?? FindForeignData()) is { } problem)
        {
            throw SetUpAdvice.Refuse(topology.HideSecrets(problem));
        }

        if (SetUps.Select(setUp => setUp.OnceCalls.FindUncalledWork()).FirstOrDefault(problem => problem is not null) is { } uncalled)
        {
            throw uncalled;
        }

        return Task.CompletedTask;
    }

    public override Task ExamineAsync(TestEnd end)
    {
        if (end.Outcome == TestOutcome.Failed && !testBed.SharesData)
        {
            foreach (var doubt in ListDoubts())
            {
                test.WarnOnce(doubt);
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

        if (SetUpLeases.FirstOrDefault(own => own.HasProvenWrites && own.Baseline!.Topology != topology) is { } replaced)
        {
            return SetUpAdvice.Replaced(replaced.Owner, replaced.Baseline!.Topology);
        }

        return SetUpLeases.FirstOrDefault(own => own.HasUnsavedWrites)?.Doubt;
    }

    /// <summary>Finds data of another class that cannot be kept away from the test.</summary>
    private string? FindForeignData() => SetUpDoubts.FindOtherWriters(testBed, ofClass)
        .Select(other => other.LeakedServer is { } server ? SetUpAdvice.Leaked(other.Owner, server) : null)
        .FirstOrDefault(problem => problem is not null);

    private IEnumerable<string> ListDoubts() =>
    [
        .. SetUpLeases.Select(own => own.Doubt).OfType<string>(),
        .. from setUp in SetUps
           let replaced = setUp.FindEarlierTopology(testBed)
           where replaced is not null
           select SetUpAdvice.Replaced(setUp, replaced),
    ];
}
