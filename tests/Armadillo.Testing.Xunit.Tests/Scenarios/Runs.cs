using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.Xunit.Tests.Scenarios;

/// <summary>Runs the scenarios of an assembly without [ArmadilloTestFramework].</summary>
public sealed class PlainRun() : PlainSuiteRun("Armadillo.Testing.Xunit.Scenarios");

public sealed class PlainTests(PlainRun run) : PlainScenarioTests(run), IClassFixture<PlainRun>;

/// <summary>Runs the scenarios of an assembly with [ArmadilloTestFramework].</summary>
public sealed class ScopedRun() : SuiteRun("Armadillo.Testing.Xunit.ScopedScenarios")
{
    protected override string Filter => MainScenarios;
}

public sealed class XunitInterruptedRunTests() : InterruptedRunTests("Armadillo.Testing.Xunit.ScopedScenarios");

public sealed class XunitHungRunTests() : HungRunTests("Armadillo.Testing.Xunit.ScopedScenarios");

/// <summary>A run in which servers are being debugged.</summary>
public sealed class DebuggedRun() : SuiteRun("Armadillo.Testing.Xunit.ScopedScenarios")
{
    protected override string Filter => "FullyQualifiedName~Debugged";

    protected override IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string> { ["ARMADILLO_PAUSE_FOR_DEBUGGER"] = "AfterStart" };
}

public sealed class DebuggedTests(DebuggedRun run) : IClassFixture<DebuggedRun>
{
    [Fact]
    public void Tests_have_no_time_limit() => Assert.Equal(["Passed"], run.GetOutcomes("Debugged."));
}
