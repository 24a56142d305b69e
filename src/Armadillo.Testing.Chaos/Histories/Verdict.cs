namespace Armadillo.Testing.Chaos;

/// <summary>Specifies the result of checking a history.</summary>
public enum Verdict
{
    /// <summary>The checker could not decide, for example because it reached a limit.</summary>
    Unknown,

    /// <summary>The history is correct.</summary>
    Valid,

    /// <summary>The history is wrong.</summary>
    Violated,
}
