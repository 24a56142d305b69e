using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.NUnit.Tests;

/// <summary>Runs the scenarios, whose assembly has the attribute ArmadilloTests. The console shows NUnit's progress output only at this verbosity or higher.</summary>
public sealed class NUnitRun() : SuiteRun("Armadillo.Testing.NUnit.Scenarios", "--logger", "console;verbosity=normal")
{
    protected override string Filter => MainScenarios;
}

/// <summary>A run in which servers are being debugged.</summary>
public sealed class DebuggedRun() : SuiteRun("Armadillo.Testing.NUnit.Scenarios")
{
    protected override string Filter => "FullyQualifiedName~Debugged";

    protected override IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string> { ["ARMADILLO_PAUSE_FOR_DEBUGGER"] = "AfterStart" };
}

public sealed class DebuggedTests(DebuggedRun run) : IClassFixture<DebuggedRun>
{
    [Fact]
    public void Tests_have_no_time_limit() => Assert.Equal(["Passed"], run.GetOutcomes("Debugged."));
}

/// <summary>Runs the habits of a moved suite alone, because their static fixtures stay running.</summary>
public sealed class HabitRun() : SuiteRun("Armadillo.Testing.NUnit.Scenarios")
{
    protected override string Filter => "FullyQualifiedName~.Habits.";
}

public sealed class HabitTests(HabitRun run) : IClassFixture<HabitRun>
{
    [Fact]
    public void A_base_class_that_starts_a_static_fixture_once_fails_the_next_class_with_the_line()
    {
        Assert.Equal(["Passed", "Failed"], run.GetOutcomes("StartsOnce"));
        Assert.Contains("AssemblyWideFixture(typeof(StaticShelf))", run["StartsOnce2.Writes"].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_static_flag_in_a_base_class_fails_the_next_class_with_the_line()
    {
        Assert.Equal(["Passed", "Failed"], run.GetOutcomes("SeedsOnce"));
        Assert.Contains("await fixture.OnceAsync(", run["SeedsOnce2.Reads"].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Classes_that_tell_their_base_class_what_to_seed_pass() =>
        Assert.Equal(["Passed", "Passed", "Passed", "Passed"], run.GetOutcomes("Chooses"));
}
