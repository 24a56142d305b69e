using Armadillo.FailurePoints;
using Armadillo.Testing.Chaos.Tests.Runs;
using Armadillo.Testing.FailurePoints;
using static Armadillo.Testing.Chaos.Tests.Runs.Nodes;

namespace Armadillo.Testing.Chaos.Tests.Nemeses;

[AllowLinkFaults]
public sealed class Web() : SystemFixture(new ApplicationSpec<Program>("web"));

/// <summary>Failure points and connection faults take part in a run.</summary>
public sealed class ApplicationTests(Web web, FailurePointSet points) : IClassFixture<Web>
{
    private readonly Store _store = new();
    private int _errorCount;

    [Fact]
    public async Task An_application_that_has_crashed_at_a_point_is_started_again()
    {
        var before = web["web"].ProcessId;

        var report = await RunAsync(UntilError(Nemesis.FailurePoint(Target.One, "adding", Fail.Crash.Once())));

        Assert.Equal(("failure point 'adding' (crash, once) of web", true), (report.Faults[0].Description, report.Faults[0].TookEffect));
        Assert.NotEqual(before, web["web"].ProcessId);
    }

    [Fact]
    public async Task A_point_in_the_test_process_takes_part() =>
        Assert.InRange((await RunAsync(UntilError(Nemesis.FailurePoint(points, "local", Fail.Throw())))).UnknownCount, 1, int.MaxValue);

    [Fact]
    public async Task Any_fault_of_the_library_takes_part()
    {
        var nemesis = Nemesis.Fault("cut connections", Target.All, (faults, server) => faults.CutAfterAsync(server, bytes: 1));

        var report = await RunAsync(UntilError(nemesis));

        Assert.Equal(("cut connections of web", true), (report.Faults[0].Description, report.Faults[0].TookEffect));
    }

    [Fact]
    public async Task A_point_that_is_never_hit_makes_the_run_inconclusive_although_other_faults_took_effect()
    {
        var (typo, other) = (Nemesis.FailurePoint(Target.One, "addding", Fail.Throw()), Nemesis.Suspend(Target.One));

        var failure = await Assert.ThrowsAsync<ChaosException>(() => RunAsync(Nemesis.Together(typo, other)));
        var allowed = await RunAsync(Nemesis.Together(typo.AllowNoEffect(), other));

        Assert.Equal((ChaosVerdict.Inconclusive, ChaosVerdict.Passed), (failure.Report.Verdict, allowed.Verdict));
        Assert.Matches(
            "^The failure point 'addding' .* never took effect.* nearest name that was passed is 'adding'", failure.Report.Summary);
    }

    private Nemesis UntilError(Nemesis nemesis) => nemesis.Until("a client has noticed it", _ => Task.FromResult(_errorCount > 0));

    private Task<ChaosReport> RunAsync(Nemesis nemesis) =>
        Chaos.On(web.Topology).With(nemesis).Run(Workload.Set(AddAsync, _store.ReadSetAsync), clients: 2).CheckAsync(Once, Quick);

    private async Task AddAsync(ChaosClient client, string set, string value, CancellationToken cancellationToken)
    {
        try
        {
            await FailPoint.HitAsync("local", cancellationToken);
            await web["web"].HttpClient.GetStringAsync("/hit?name=adding", cancellationToken);
            await _store.AddAsync(client, set, value, cancellationToken);
        }
        catch
        {
            Interlocked.Increment(ref _errorCount);
            throw;
        }
    }
}
