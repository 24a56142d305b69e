namespace Armadillo.Testing.Ownership;

/// <summary>Whether the library reads the code of a suite to find out what its classes share.</summary>
public enum InferenceMode
{
    /// <summary>Fixtures and applications in fields, and work behind static flags, are recognized without a declaration.</summary>
    On,

    /// <summary>Only declarations count. Using a fixture that is not declared is an error.</summary>
    Off,
}
