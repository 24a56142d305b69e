namespace Armadillo.Testing.Chaos;

/// <summary>Specifies the action of a <see cref="RegisterCommand"/>.</summary>
public enum RegisterAction
{
    /// <summary>Returns the value.</summary>
    Read,

    /// <summary>Replaces the value.</summary>
    Write,

    /// <summary>Replaces the value if it is the expected one.</summary>
    CompareAndSet,
}
