namespace Armadillo.Testing.Chaos;

/// <summary>Specifies what a client knows about an operation that has ended.</summary>
public enum OperationOutcome
{
    /// <summary>The operation may have taken effect, may still take effect, or may never do so: for example after a timeout.</summary>
    Unknown,

    /// <summary>The operation took effect between its start and its end.</summary>
    Succeeded,

    /// <summary>The operation had no effect, and never will.</summary>
    Failed,
}
