using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Runs;

/// <summary>What <see cref="ServiceResolver"/> knows about one scope of a container, or about its root.</summary>
internal sealed class ServiceScopeState : IDisposable
{
    private readonly Dictionary<ServiceRequest, object> _generics = [];

    /// <summary>The test or class for which the library has created the scope; otherwise null.</summary>
    public TestServices? Test { get; set; }

    /// <summary>Whether a service of the scope has got something from outside of its container.</summary>
    public bool HasBorrowed { get; set; }

    public bool IsDisposed { get; private set; }

    public void Dispose() => IsDisposed = true;

    public object GetOrCreate(ServiceRequest dependency, Func<object> create)
    {
        lock (_generics)
        {
            if (!_generics.TryGetValue(dependency, out var service))
            {
                service = _generics[dependency] = create();
            }

            return service;
        }
    }
}

/// <summary>Lets a scope dispose a service that the container has not created, in the order in which it disposes its own.</summary>
internal sealed class ServiceDisposer : IAsyncDisposable, IDisposable
{
    public object? Service { get; set; }

    public void Dispose() => (Service as IDisposable)?.Dispose();

    public ValueTask DisposeAsync()
    {
        if (Service is IAsyncDisposable disposable)
        {
            return disposable.DisposeAsync();
        }

        Dispose();
        return ValueTask.CompletedTask;
    }
}
