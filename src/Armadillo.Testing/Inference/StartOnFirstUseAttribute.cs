namespace Armadillo.Testing;

/// <summary>
/// Keeps the adapter from starting the application of a <c>WebApplicationFactory</c> before the first test. Put it on a factory whose
/// tests only use modified copies from <c>WithWebHostBuilder</c>, or that must be configured by a test before it starts.
/// </summary>
/// <remarks>An application that starts during a test is not part of the baseline: the reset undoes its migrations and seeds.</remarks>
[AttributeUsage(AttributeTargets.Class)]
public sealed class StartOnFirstUseAttribute : Attribute;
