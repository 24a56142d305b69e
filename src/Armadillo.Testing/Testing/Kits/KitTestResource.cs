namespace Armadillo.Testing.Kits;

/// <summary>Creates what belongs to one test on the only server of a kind.</summary>
internal sealed class KitTestResource<TServer, TResource>(
    KitServers<TServer> servers, Func<TServer, CancellationToken, Task<TResource>> createAsync, Func<TServer, TResource, Task> deleteAsync) : ITestResourceFactory
    where TServer : class
    where TResource : class
{
    public Type Type => typeof(TResource);

    public async Task<object> CreateAsync(ITestRun test, CancellationToken cancellationToken) => await createAsync(servers.Only, cancellationToken).ConfigureAwait(false);

    public Task ReleaseAsync(object resource, TestOutcome outcome) => deleteAsync(servers.Only, (TResource)resource);
}
