namespace Armadillo.Testing;

/// <summary>
/// The exception that is thrown when an instance's state does not allow an operation, such as suspending a stopped instance.
/// </summary>
public sealed class InstanceStateException(string message) : InvalidOperationException(message);
