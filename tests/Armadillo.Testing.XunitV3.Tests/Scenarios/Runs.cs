using Armadillo.Testing.SuiteRuns;

namespace Armadillo.Testing.XunitV3.Tests.Scenarios;

/// <summary>Runs the scenarios of an assembly without [ArmadilloTestFramework].</summary>
public sealed class PlainRun() : PlainSuiteRun("Armadillo.Testing.XunitV3.Scenarios");

/// <summary>Runs the scenarios of an assembly with [ArmadilloTestFramework].</summary>
public sealed class ScopedRun() : SuiteRun("Armadillo.Testing.XunitV3.ScopedScenarios")
{
    protected override string Filter => MainScenarios;
}

/// <summary>The same suite on version 4 of xUnit v3.</summary>
public sealed class Xunit4Run() : SuiteRun("Armadillo.Testing.XunitV3.Xunit4Scenarios")
{
    protected override string Filter => MainScenarios;
}

[MatrixOnly("XunitInterruptedRunTests")]
public sealed class Xunit3InterruptedRunTests() : InterruptedRunTests("Armadillo.Testing.XunitV3.ScopedScenarios");

public sealed class Xunit3HungRunTests() : HungRunTests("Armadillo.Testing.XunitV3.ScopedScenarios");

[MatrixOnly(nameof(Xunit3InterruptedRunTests))]
public sealed class Xunit4InterruptedRunTests() : InterruptedRunTests("Armadillo.Testing.XunitV3.Xunit4Scenarios");

[MatrixOnly(nameof(Xunit3HungRunTests))]
public sealed class Xunit4HungRunTests() : HungRunTests("Armadillo.Testing.XunitV3.Xunit4Scenarios");

/// <summary>A run in which servers are being debugged.</summary>
public sealed class DebuggedRun() : SuiteRun("Armadillo.Testing.XunitV3.ScopedScenarios")
{
    protected override string Filter => "FullyQualifiedName~Debugged";

    protected override IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string> { ["ARMADILLO_PAUSE_FOR_DEBUGGER"] = "AfterStart" };
}

public sealed class DebuggedTests(DebuggedRun run) : IClassFixture<DebuggedRun>
{
    [Fact]
    public void Tests_have_no_time_limit() => Assert.Equal(["Passed"], run.GetOutcomes("Debugged."));
}
