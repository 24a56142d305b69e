namespace Armadillo.Testing;

/// <summary>The state of an instance does not allow an operation, for example to suspend it when it does not run.</summary>
public sealed class InstanceStateException(string message) : InvalidOperationException(message);
