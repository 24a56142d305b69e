namespace Armadillo.Testing.Chaos;

/// <summary>What a client knows about an operation when it has ended.</summary>
public enum OperationOutcome
{
    /// <summary>It may have taken effect, may still take effect, or may never do so: for example after a timeout.</summary>
    Unknown,

    /// <summary>It took effect between its start and its end.</summary>
    Succeeded,

    /// <summary>It had no effect, and never will.</summary>
    Failed,
}
