namespace Armadillo.Testing;

/// <summary>
/// The exception that is thrown when a fault had no effect or traffic bypassed it, so the test proves nothing about the fault.
/// </summary>
public sealed class IneffectiveFaultException : InvalidOperationException
{
    internal IneffectiveFaultException(string message)
        : base(message)
    {
    }
}
