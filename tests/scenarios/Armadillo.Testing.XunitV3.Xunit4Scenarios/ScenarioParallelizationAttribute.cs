using Armadillo.Testing.XunitV3.Xunit4Scenarios;
using Xunit.Sdk;
using Xunit.v3;

[assembly: ScenarioParallelization]

namespace Armadillo.Testing.XunitV3.Xunit4Scenarios;

/// <summary>Runs the tests of a class in parallel in the runs of the set-up scenarios. VSTest has no setting for that.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class ScenarioParallelizationAttribute : Attribute, IParallelizationAttribute
{
    public ParallelMode? GetMode() => Environment.GetEnvironmentVariable("SCENARIO_SEED") is null ? null : ParallelMode.All;

    public ParallelAlgorithm? GetAlgorithm() => null;

    public int? GetMaxThreads() => null;
}
