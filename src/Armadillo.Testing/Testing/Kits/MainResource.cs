namespace Armadillo.Testing.Kits;

/// <summary>Gives a test the main database of a server. Exclusive access and the reset isolate it, so there is nothing to remove.</summary>
internal sealed class MainResource(Type type, Func<object> create) : ITestResourceFactory
{
    public Type Type => type;

    public Task<object> CreateAsync(ITestRun test, CancellationToken cancellationToken) => Task.FromResult(create());

    public Task ReleaseAsync(object resource, TestOutcome outcome) => Task.CompletedTask;
}
