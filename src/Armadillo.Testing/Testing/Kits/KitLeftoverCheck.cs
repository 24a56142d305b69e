namespace Armadillo.Testing.Kits;

/// <summary>Finds what tests have left on the servers of a kit. Where there are several, an item begins with the name of its server.</summary>
internal sealed class KitLeftoverCheck<TServer>(
    KitServers<TServer> servers,
    string kind,
    Func<TServer, CancellationToken, Task<IReadOnlyCollection<string>>> listAsync,
    Func<TServer, string, CancellationToken, Task> removeAsync) : ILeftoverCheck
    where TServer : class
{
    public string Kind => kind;

    public string? Advice { get; init; }

    public async Task<IReadOnlyCollection<string>> ListAsync(CancellationToken cancellationToken)
    {
        var lists = await Task.WhenAll(servers.GetCurrent().Select(async server =>
            (await listAsync(server.Value, cancellationToken).ConfigureAwait(false)).Select(item => GetPrefix(server.Key) + item))).ConfigureAwait(false);
        return [.. lists.SelectMany(items => items)];
    }

    public Task RemoveAsync(string item, CancellationToken cancellationToken)
    {
        var (name, server) = servers.GetCurrent().First(server => item.StartsWith(GetPrefix(server.Key), StringComparison.Ordinal));
        return removeAsync(server, item[GetPrefix(name).Length..], cancellationToken);
    }

    private string GetPrefix(string name) => servers.GetItemPrefix(name);
}
