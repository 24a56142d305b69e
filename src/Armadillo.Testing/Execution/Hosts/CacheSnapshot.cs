using Armadillo.Testing.Callbacks;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Hosts;

/// <summary>The entries in the caches of one application at some moment. <c>HybridCache</c> keeps its own in <c>IMemoryCache</c>.</summary>
internal sealed class CacheSnapshot
{
    private const string Purpose = "reset the caches of an application";

    private readonly Dictionary<IResettableCache, Dictionary<object, object?>> _entries = [];

    private CacheSnapshot(Func<IEnumerable<IResettableCache>> listCaches) => UseCaches(() =>
    {
        foreach (var cache in listCaches())
        {
            _entries[cache] = cache.Keys.Distinct().ToDictionary(key => key, cache.Find);
        }
    });

    public static CacheSnapshot Take(IServiceProvider services) => new(() => ListCaches(services));

    /// <summary>Returns the present entries of the same caches.</summary>
    public CacheSnapshot TakeAgain() => new(() => _entries.Keys);

    /// <summary>Evicts new entries, and gives replaced ones their value back. A lost entry may have expired, and stays lost.</summary>
    public void Restore() => UseCaches(() =>
    {
        foreach (var (cache, entries) in _entries)
        {
            foreach (var key in cache.Keys)
            {
                if (entries.TryGetValue(key, out var value) && ReferenceEquals(value, cache.Find(key)))
                {
                    continue;
                }

                // The callback of the replaced entry may have disposed its value.
                if (value is null or IDisposable or IAsyncDisposable)
                {
                    cache.Evict(key);
                }
                else
                {
                    cache.Restore(key, value);
                }
            }
        }
    });

    private static void UseCaches(Action use) => HookBoundary.Run(Purpose, () =>
    {
        try
        {
            use();
        }
        catch (ObjectDisposedException)
        {
            // The application has ended meanwhile.
        }
    });

    private static IEnumerable<IResettableCache> ListCaches(IServiceProvider services)
    {
        if (services.GetService<IMemoryCache>() is { } memory)
        {
            yield return new MemoryEntries(memory);
        }

        if (services.GetService<IResettableCache>() is { } registered)
        {
            yield return registered;
        }
    }

    private sealed class MemoryEntries(IMemoryCache cache) : IResettableCache
    {
        /// <summary>The public property of <c>MemoryCache</c>, whose package only the application has. A fake has no keys.</summary>
        public IEnumerable<object> Keys => cache.GetType().GetProperty(nameof(Keys))?.GetValue(cache) as IEnumerable<object> ?? [];

        public object? Find(object key) => cache.Get(key);

        public void Evict(object key) => cache.Remove(key);

        /// <summary>The options of the original entry cannot be read. A cache with a limit needs some size.</summary>
        public void Restore(object key, object value) => cache.Set(key, value, new MemoryCacheEntryOptions { Size = 0 });
    }
}
