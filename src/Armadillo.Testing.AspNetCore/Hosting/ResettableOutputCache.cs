using System.Collections.Concurrent;
using Armadillo.Testing.Hosts;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.AspNetCore.Hosting;

/// <summary>Records the keys of the output cache in memory, which can neither list nor remove them, and hides the evicted ones.</summary>
internal sealed class ResettableOutputCache : IResettableCache
{
    private readonly ConcurrentDictionary<object, object> _writes = [];

    public IEnumerable<object> Keys => _writes.Keys;

    /// <summary>Wraps the store of <c>AddOutputCache</c>. Any other store is a server that is reset itself, or a fake.</summary>
    public static void AddTo(IServiceCollection services)
    {
        var registration = services.LastOrDefault(service => service.ServiceType == typeof(IOutputCacheStore) && !service.IsKeyedService);
        if (registration?.ImplementationFactory is not { } create || create.Method.Module != typeof(IOutputCacheStore).Module)
        {
            return;
        }

        var cache = new ResettableOutputCache();
        services[services.IndexOf(registration)] =
            ServiceDescriptor.Singleton<IOutputCacheStore>(provider => new Store((IOutputCacheStore)create(provider), cache._writes));
        services.AddSingleton<IResettableCache>(cache);
    }

    public object? Find(object key) => _writes.GetValueOrDefault(key);

    public void Evict(object key) => _writes.TryRemove(key, out _);

    private sealed class Store(IOutputCacheStore inner, ConcurrentDictionary<object, object> writes) : IOutputCacheStore
    {
        public ValueTask<byte[]?> GetAsync(string key, CancellationToken cancellationToken) =>
            writes.ContainsKey(key) ? inner.GetAsync(key, cancellationToken) : ValueTask.FromResult<byte[]?>(null);

        public async ValueTask SetAsync(string key, byte[] value, string[]? tags, TimeSpan validFor, CancellationToken cancellationToken)
        {
            await inner.SetAsync(key, value, tags, validFor, cancellationToken).ConfigureAwait(false);
            writes[key] = new object();
        }

        public ValueTask EvictByTagAsync(string tag, CancellationToken cancellationToken) => inner.EvictByTagAsync(tag, cancellationToken);
    }
}
