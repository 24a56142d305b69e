using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Documentation.Tests;

public sealed class ToleranceTableTests
{
    [Fact]
    public void The_manual_lists_exactly_the_tolerances_that_a_sweep_has()
    {
        var table = Page.Read("docs/sweeps/verdicts.md").Text.Split('\n')
            .SkipWhile(line => !line.StartsWith("| `SweepTolerances`", StringComparison.Ordinal))
            .TakeWhile(line => line.StartsWith('|')).Skip(2);

        Assert.Equal(Enum.GetNames<SweepTolerances>().Except([nameof(SweepTolerances.None)]), table.Select(row => row.Split('`')[1]));
    }
}
