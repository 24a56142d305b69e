using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.NUnit.Tests;

/// <summary>Runs the scenarios, whose assembly has the attribute ArmadilloTests. The console shows NUnit's progress output only at this verbosity or higher.</summary>
public sealed class NUnitRun() : SuiteRun("Armadillo.Testing.NUnit.Scenarios", "--logger", "console;verbosity=normal")
{
    protected override string Filter => "FullyQualifiedName!~Debugged&FullyQualifiedName!~.Pools.";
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
