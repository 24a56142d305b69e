using Armadillo.Testing;
using Armadillo.Testing.Chaos;
using Xunit;

public sealed class Sleeper() : SystemFixture(new ServerSpec("sleep", "1000"));

public sealed class ChaosTests(Sleeper sleeper) : IClassFixture<Sleeper>
{
    [Fact]
    public async Task A_store_that_keeps_nothing_is_found_out()
    {
        var chaos = Chaos.On(sleeper.Topology).With(Nemesis.Kill(Target.One))
            .Run(Workload.Register(read: (_, _, _) => Task.FromResult<string?>(null), write: (_, _, _, _) => Task.CompletedTask));
        var options = new ChaosOptions { FaultDuration = TimeSpan.FromMilliseconds(10), QuietDuration = TimeSpan.Zero };

        var failure = await Assert.ThrowsAsync<ChaosException>(() => chaos.CheckAsync(options.FaultDuration, options));

        Assert.Equal(ChaosVerdict.Violated, failure.Report.Verdict);
        Assert.Contains("<canvas", await File.ReadAllTextAsync(failure.Report.PagePath!));
    }
}
