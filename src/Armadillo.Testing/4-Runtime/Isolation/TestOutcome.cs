namespace Armadillo.Testing;

/// <summary>How the body of a test ended.</summary>
public enum TestOutcome
{
    /// <summary>Without an exception.</summary>
    Passed,

    /// <summary>With an exception.</summary>
    Failed,

    /// <summary>It was skipped.</summary>
    Skipped,
}
