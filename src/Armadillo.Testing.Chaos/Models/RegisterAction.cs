namespace Armadillo.Testing.Chaos;

/// <summary>What a <see cref="RegisterCommand"/> does.</summary>
public enum RegisterAction
{
    /// <summary>Returns the value.</summary>
    Read,

    /// <summary>Replaces the value.</summary>
    Write,

    /// <summary>Replaces the value if it is the expected one.</summary>
    CompareAndSet,
}
