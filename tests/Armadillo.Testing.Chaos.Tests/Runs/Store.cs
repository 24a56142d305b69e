using System.Collections.Concurrent;

namespace Armadillo.Testing.Chaos.Tests.Runs;

/// <summary>Registers and sets that are correct until a test breaks them.</summary>
internal sealed class Store
{
    public ConcurrentDictionary<string, string> Values { get; } = [];

    /// <summary>The set and the value of each element.</summary>
    public ConcurrentDictionary<(string Set, string Value), bool> Elements { get; } = [];

    public Workload Register => Workload.Register(ReadAsync, WriteAsync, SwapAsync, keys: 2);

    public Workload Set => Workload.Set(AddAsync, ReadSetAsync);

    public Task<string?> ReadAsync(ChaosClient client, string key, CancellationToken cancellationToken) =>
        Task.FromResult(Values.GetValueOrDefault(key));

    public Task WriteAsync(ChaosClient client, string key, string value, CancellationToken cancellationToken) =>
        Task.FromResult(Values[key] = value);

    public Task AddAsync(ChaosClient client, string set, string value, CancellationToken cancellationToken) =>
        Task.FromResult(Elements[(set, value)] = true);

    public Task<IEnumerable<string>> ReadSetAsync(ChaosClient client, string set, CancellationToken cancellationToken) =>
        Task.FromResult(Elements.Keys.Where(element => element.Set == set).Select(element => element.Value));

    private Task<bool> SwapAsync(ChaosClient client, string key, string expected, string value, CancellationToken cancellationToken) =>
        Task.FromResult(Values.TryUpdate(key, value, expected));
}
