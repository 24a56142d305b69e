using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.FailurePoints;

/// <summary>The requests that one point holds, oldest first. Safe for use from several threads.</summary>
internal sealed class HeldRequests(TopologyLinks links)
{
    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];

    /// <param name="exchange">The request.</param>
    /// <param name="duration">The time until it goes on by itself; zero for never.</param>
    public void Add(WireExchange exchange, TimeSpan duration)
    {
        lock (_lock)
        {
            var timer = duration > TimeSpan.Zero ? links.PostAfter(duration, () => EndDelay(exchange)) : null;
            _entries.Add(new Entry(exchange, timer));
        }
    }

    public List<WireExchange> Take(int count)
    {
        lock (_lock)
        {
            var taken = _entries.Take(count).ToList();
            _entries.RemoveRange(0, taken.Count);
            taken.ForEach(entry => entry.Timer?.Dispose());
            return taken.ConvertAll(entry => entry.Exchange);
        }
    }

    /// <summary>Ends the held request that another request cancels, and returns what replaces the latter; null for none.</summary>
    public ErrorInjection? Cancel(WireExchange cancellation)
    {
        var connection = cancellation.Connection;
        if (connection.Target.Protocol is not ICancellingProtocol protocol || cancellation.WasBegun)
        {
            return null;
        }

        lock (_lock)
        {
            foreach (var entry in _entries.Where(entry => entry.Exchange.Connection.Target.Server == connection.Target.Server))
            {
                if (protocol.InterceptCancellation(cancellation.Sent, connection.Reader, entry.Exchange.Connection.Reader) is { } injection)
                {
                    _entries.Remove(entry);
                    entry.Timer?.Dispose();
                    entry.Exchange.IsCancelled = true;
                    links.Post(entry.Exchange.EndPause);
                    return injection;
                }
            }
        }

        return null;
    }

    private void EndDelay(WireExchange exchange)
    {
        lock (_lock)
        {
            if (_entries.RemoveAll(entry => entry.Exchange == exchange) == 0)
            {
                return;
            }
        }

        exchange.EndPause();
    }

    private sealed record Entry(WireExchange Exchange, IDisposable? Timer);
}
