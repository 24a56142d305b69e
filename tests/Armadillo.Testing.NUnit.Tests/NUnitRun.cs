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

public sealed class NUnitLevel1Run() : Level1Run("Armadillo.Testing.NUnit.Scenarios")
{
    protected override string Filter => "FullyQualifiedName~.Level1.&FullyQualifiedName!~.SetUps.";
}

[Slow]
public sealed class Level1Tests(NUnitLevel1Run run) : Level1ScenarioTests(run), IClassFixture<NUnitLevel1Run>;

/// <summary>Without other classes, so that the set-up of the group starts the static fixture before any class reads it.</summary>
public sealed class Level1SetUpRun() : Level1Run("Armadillo.Testing.NUnit.Scenarios", "NUnit.NumberOfTestWorkers=2")
{
    protected override string Filter => "FullyQualifiedName~.SetUps.";
}

[Slow]
public sealed class Level1SetUpTests(Level1SetUpRun run) : IClassFixture<Level1SetUpRun>
{
    [Fact]
    public void Only_the_tests_of_a_class_find_what_its_set_up_wrote() => ClassSetUpRun.Check(run, "SetUpOf", testCount: 55);
}
