using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.CallSites;

/// <summary>Knows from the events of EF Core which line ends a transaction, because some drivers do not trace that.</summary>
internal sealed class MapperTransactions : IDisposable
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
        _discovery = DiagnosticListener.AllListeners.Subscribe(HookBoundary.Observe<DiagnosticListener>(SiteSource.Purpose, OnListener));
    }

    /// <summary>Returns the lines that are committing or rolling back on a connection.</summary>
    public List<Sender> List(DriverConnection connection) =>
        [.. _ending.Values.Where(ending => ending.Connection == connection).Select(ending => ending.Sender)];

    public void Dispose()
    {
        _discovery.Dispose();
        while (_subscriptions.TryDequeue(out var subscription))
        {
            subscription.Dispose();
        }
    }

    private void OnListener(DiagnosticListener listener)
    {
        if (listener.Name == ListenerName)
        {
            var observer = HookBoundary.Observe<KeyValuePair<string, object?>>(SiteSource.Purpose, OnEvent);
            _subscriptions.Enqueue(listener.Subscribe(observer, name => name.StartsWith(Prefix, StringComparison.Ordinal)));
        }
    }

    /// <summary>This also gets the events that only other observers have asked for.</summary>
    private void OnEvent(KeyValuePair<string, object?> happened)
    {
        if (happened.Key.StartsWith(Prefix, StringComparison.Ordinal))
        {
            Handle(happened.Key[Prefix.Length..], happened.Value);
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
