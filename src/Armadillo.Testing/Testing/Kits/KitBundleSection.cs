namespace Armadillo.Testing.Kits;

/// <summary>Collects what a kit has to say about its running servers after a failed test.</summary>
internal sealed class KitBundleSection<TServer>(
    KitServers<TServer> servers, string title, Func<TServer, Instance> getInstance, Func<TServer, CancellationToken, Task<IReadOnlyList<string>>> describeAsync) : IBundleSection
    where TServer : class
{
    public string Title => title;

    public async Task<string?> DescribeAsync(TestIdentity test, CancellationToken cancellationToken)
    {
        var lines = new List<string>();
        foreach (var server in servers.All.Where(server => getInstance(server).State == InstanceState.Running))
        {
            lines.AddRange((await describeAsync(server, cancellationToken).ConfigureAwait(false)).Select(line => $"{getInstance(server).Name}: {line}"));
        }

        return lines.Count == 0 ? null : string.Join(Environment.NewLine, lines);
    }
}
