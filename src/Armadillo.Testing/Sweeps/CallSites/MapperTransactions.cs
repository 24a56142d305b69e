using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>Knows from the events of EF Core which line ends a transaction, because some drivers do not trace that.</summary>
internal sealed class MapperTransactions : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
{
    private const string ListenerName = "Microsoft.EntityFrameworkCore";
    private const string Prefix = $"{ListenerName}.Database.Transaction.Transaction";

    private readonly SiteSource _sites;
    private readonly IReadOnlyList<DriverTracing> _drivers;
    private readonly ConcurrentDictionary<DbTransaction, EndingTransaction> _ending = [];
    private readonly ConcurrentQueue<IDisposable> _subscriptions = [];
    private readonly IDisposable _discovery;

    public MapperTransactions(SiteSource sites, IReadOnlyList<DriverTracing> drivers)
    {
        (_sites, _drivers) = (sites, drivers);
        _discovery = DiagnosticListener.AllListeners.Subscribe(this);
    }

    /// <summary>Returns the lines that are committing or rolling back on a connection.</summary>
    public List<Sender> List(DriverConnection connection) =>
        [.. _ending.Values.Where(ending => ending.Connection == connection).Select(ending => ending.Sender)];

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == ListenerName)
        {
            _subscriptions.Enqueue(value.Subscribe(this, name => name.StartsWith(Prefix, StringComparison.Ordinal)));
        }
    }

    /// <summary>This also gets the events that only other observers have asked for.</summary>
    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value.Key.StartsWith(Prefix, StringComparison.Ordinal))
        {
            SiteSource.Shield(() => Handle(value.Key[Prefix.Length..], value.Value));
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    public void Dispose()
    {
        _discovery.Dispose();
        while (_subscriptions.TryDequeue(out var subscription))
        {
            subscription.Dispose();
        }
    }

    private void Handle(string step, object? payload)
    {
        if (step == "Starting")
        {
            _sites.Remember();
            return;
        }

        if (payload?.GetType().GetProperty("Transaction")?.GetValue(payload) is not DbTransaction transaction)
        {
            return;
        }

        _ending.TryRemove(transaction, out _);
        if (step is "Committing" or "RollingBack" && transaction.Connection is { } open
            && _drivers.Select(driver => driver.Identify?.Invoke(open)).FirstOrDefault(found => found is not null) is { } connection)
        {
            _ending[transaction] = new EndingTransaction(connection, _sites.Take());
        }
    }

    private sealed record EndingTransaction(DriverConnection Connection, Sender Sender);
}
