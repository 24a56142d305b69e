using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.FailurePoints;

/// <summary>The requests that one point holds, oldest first. Safe for use from several threads.</summary>
internal sealed class HeldRequests(TopologyLinks links)
{
    /// <summary>The default lock timeout of MySQL is a year, which no timer accepts.</summary>
    private static readonly TimeSpan _endless = TimeSpan.FromDays(1);

    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];

    /// <param name="exchange">The request.</param>
    /// <param name="duration">The time until it goes on by itself; zero for never.</param>
    public void Add(WireExchange exchange, TimeSpan duration)
    {
        lock (_lock)
        {
            var timer = duration > TimeSpan.Zero ? links.PostAfter(duration, () => End(exchange, error: null)) : null;
            _entries.Add(new Entry(exchange, timer));
        }
    }

    /// <summary>Makes a request fail if it is still held after some time.</summary>
    public void Limit(WireExchange exchange, TimeSpan timeout, ServerError error)
    {
        lock (_lock)
        {
            if (timeout < _endless && _entries.Find(entry => entry.Exchange == exchange) is { } held)
            {
                held.Limit = links.PostAfter(timeout, () => End(exchange, error));
            }
        }
    }

    public List<WireExchange> Take(int count)
    {
        lock (_lock)
        {
            var taken = _entries.Take(count).ToList();
            _entries.RemoveRange(0, taken.Count);
            taken.ForEach(entry => entry.StopTimers());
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
                    entry.StopTimers();
                    entry.Exchange.Cancellation = protocol.CancellationError;
                    links.Post(entry.Exchange.EndPause);
                    return injection;
                }
            }
        }

        return null;
    }

    private void End(WireExchange exchange, ServerError? error)
    {
        lock (_lock)
        {
            _entries.Find(entry => entry.Exchange == exchange)?.StopTimers();
            if (_entries.RemoveAll(entry => entry.Exchange == exchange) == 0)
            {
                return;
            }
        }

        exchange.Cancellation = error;
        exchange.EndPause();
    }

    private sealed record Entry(WireExchange Exchange, IDisposable? Timer)
    {
        public IDisposable? Limit { get; set; }

        public void StopTimers()
        {
            Timer?.Dispose();
            Limit?.Dispose();
        }
    }
}
