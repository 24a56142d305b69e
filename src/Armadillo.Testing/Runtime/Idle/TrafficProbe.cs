using System.Collections.Concurrent;
using System.Globalization;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Idle;

/// <summary>
/// Watches the link of a server that no kit can ask, such as a stub. The size of a request tells a poll, which keeps its size, from work.
/// </summary>
internal sealed class TrafficProbe : ActivityProbe
{
    private readonly TopologyLinks _links;
    private readonly string _server;
    private readonly ConcurrentDictionary<int, bool> _newSizes = [];

    public TrafficProbe(TopologyLinks links, string server)
    {
        (_links, _server) = (links, server);
        links.Sent += OnSent;
    }

    public override Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        var sent = _newSizes.Keys.Where(size => _newSizes.TryRemove(size, out _));
        foreach (var size in sent.Union(_links.ListUnansweredHttpRequests(_server)))
        {
            sample.AddTraffic(string.Create(CultureInfo.InvariantCulture, $"a request of {size} bytes"));
        }

        return Task.CompletedTask;
    }

    protected override ValueTask CloseAsync()
    {
        _links.Sent -= OnSent;
        return ValueTask.CompletedTask;
    }

    private void OnSent(LinkTarget target, int size)
    {
        if (target.Server == _server)
        {
            _newSizes[size] = true;
        }
    }
}
