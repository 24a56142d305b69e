namespace Armadillo.Testing.SuiteRuns;

/// <summary>Runs fixtures without any setup. Some environment variables override the companion project's armadillo.json.</summary>
public abstract class PlainSuiteRun(string project) : SuiteRun(project)
{
    protected override IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string>
    {
        ["ARMADILLO_TIMEOUT_MULTIPLIER"] = "3",
        ["ARMADILLO_ARANGODB__START_TIMEOUT"] = "70s",
    };
}
