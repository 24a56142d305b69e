namespace Armadillo.Testing;

/// <summary>Skips the running test when it is thrown, in every test framework.</summary>
/// <param name="reason">Why the test is skipped.</param>
public sealed class TestSkippedException(string reason) : Exception(reason);
