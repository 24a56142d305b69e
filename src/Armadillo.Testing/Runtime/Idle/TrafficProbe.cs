using System.Collections.Concurrent;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Idle;

/// <summary>Watches the link of a server that no kit can ask, such as a stub.</summary>
internal sealed class TrafficProbe : ActivityProbe
{
    private readonly TopologyLinks _links;
    private readonly string _server;
    private readonly ConcurrentDictionary<string, bool> _newRequests = [];

    public TrafficProbe(TopologyLinks links, string server)
    {
        (_links, _server) = (links, server);
        links.Sent += OnSent;
    }

    public override Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        var sent = _newRequests.Keys.Where(name => _newRequests.TryRemove(name, out _));
        foreach (var name in sent.Union(_links.ListUnansweredRequests(_server)))
        {
            sample.AddTraffic(name);
        }

        return Task.CompletedTask;
    }

    protected override ValueTask CloseAsync()
    {
        _links.Sent -= OnSent;
        return ValueTask.CompletedTask;
    }

    private void OnSent(LinkTarget target, string name)
    {
        if (target.Server == _server)
        {
            _newRequests[name] = true;
        }
    }
}
