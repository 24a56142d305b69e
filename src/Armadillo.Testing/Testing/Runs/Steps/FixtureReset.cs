using Armadillo.Testing.Adapters;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Calls <c>OnResetAsync</c> after the reset of the servers, to which an application may respond by calling a fake.</summary>
/// <remarks>It also runs after a crash, because the fixture and its fakes outlive the topology.</remarks>
internal sealed class FixtureReset(TestBed testBed, Topology topology, TestScope? scope) : RestoringStep
{
    public override async Task RestoreAsync(TestEnd end)
    {
        var all = testBed.Preparations.All;
        if (all.TrueForAll(preparation => preparation.ResetAsync is null) || testBed.Baselines.GetActive(topology).KeepsData)
        {
            return;
        }

        // The equal fixture of another class may be in the middle of its set-up.
        var ofTest = all.FindAll(preparation => preparation.Fixture is ITopologyFixture fixture && scope?.Has(fixture) is true);
        foreach (var preparation in ofTest.Count > 0 ? ofTest : all)
        {
            await CallAsync(preparation, end).ConfigureAwait(false);
        }
    }

    private async Task CallAsync(Preparation preparation, TestEnd end)
    {
        if (preparation.ResetAsync is not { } resetAsync)
        {
            return;
        }

        var deadline = Deadline.After(testBed.CleanupTimeout, topology.Parts.Services.Time);
        using var limit = deadline.CreateTokenSource(CancellationToken.None);
        var token = limit.Token;
        try
        {
            // A method that ignores its token must not hold up the cleanup.
            await Task.Run(() => resetAsync(token), token).WaitAsync(token).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            var cause = token.IsCancellationRequested
                ? $"did not end within Tests:{nameof(TestOptions.CleanupTimeout)}."
                : $"threw {e.GetType().Name}: {e.Message}";
            var message = topology.HideSecrets($"{preparation.Fixture.GetType().Name}.OnResetAsync {cause}");
            end.Problems.Add(new TestCleanupException(topology.Name, message, e));
        }
    }
}
