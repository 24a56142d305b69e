namespace Armadillo.Testing;

/// <summary>A fault had no effect, or traffic went around it, so the test does not show what it was meant to show.</summary>
public sealed class IneffectiveFaultException : InvalidOperationException
{
    internal IneffectiveFaultException(string message)
        : base(message)
    {
    }
}
