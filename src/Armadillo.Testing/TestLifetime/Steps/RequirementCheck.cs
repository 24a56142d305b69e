namespace Armadillo.Testing.Adapters.Steps;

/// <summary>Skips the test when the topologies do not meet its requirements.</summary>
internal sealed class RequirementCheck(IReadOnlyList<Turn> turns, ITestRun run, IReadOnlyList<RequirementAttribute> requirements) : TestStep
{
    public override async Task BeginAsync()
    {
        var context = new RequirementContext([.. turns.Select(turn => turn.Topology)], [.. turns.Select(turn => turn.TestBed.Services)]);
        foreach (var requirement in requirements)
        {
            if (await requirement.FindSkipReasonAsync(context, run.CancellationToken).ConfigureAwait(false) is { } skipReason)
            {
                throw new TestSkippedException(skipReason);
            }
        }
    }
}
