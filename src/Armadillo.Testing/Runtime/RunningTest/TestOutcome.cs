namespace Armadillo.Testing.Kits;

/// <summary>How the body of a test ended.</summary>
public enum TestOutcome
{
    /// <summary>The body completed without an exception.</summary>
    Passed,

    /// <summary>The body threw an exception.</summary>
    Failed,

    /// <summary>The test was skipped.</summary>
    Skipped,
}
