using System.Collections.Concurrent;
using System.Globalization;

namespace Armadillo.Testing.Links;

/// <summary>One fault of links: what it does to which connections, and what it has affected so far.</summary>
/// <param name="description">What and where.</param>
/// <param name="scope">The connections.</param>
/// <param name="createEffect">Creates what it does to one direction of one connection.</param>
/// <param name="time">The clock for its age.</param>
internal sealed class LinkFault(string description, LinkScope scope, Func<LinkEffect> createEffect, TimeProvider time)
{
    private readonly long _startTimestamp = time.GetTimestamp();
    private readonly Random _random = new(scope.Seed);
    private readonly TaskCompletionSource _firstEffect = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<string, bool> _affectedServers = new(StringComparer.Ordinal);
    private int _claimedCount;
    private int _affectedConnections;
    private long _affectedBytes;
    private string? _bypass;
    private volatile bool _hasAffectedInstances;

    public LinkScope Scope => scope;

    /// <summary>Whether it refuses new connections, instead of changing data.</summary>
    public bool Refuses { get; init; }

    /// <summary>Whether it resets the connections that are open when it begins, instead of changing data.</summary>
    public bool ResetsOpenConnections { get; init; }

    /// <summary>The port of another instance to which it leads new connections, instead of changing data; null for none.</summary>
    public LinkTarget? Successor { get; init; }

    /// <summary>Called when it affects its first connection, with a description of that.</summary>
    public Action<string> OnFirstEffect { get; init; } = static _ => { };

    public Task FirstEffect => _firstEffect.Task;

    public int AffectedConnections => Volatile.Read(ref _affectedConnections);

    public long AffectedBytes => Interlocked.Read(ref _affectedBytes);

    /// <summary>Whether it has affected a connection that may be that of an instance.</summary>
    public bool HasAffectedInstances => _hasAffectedInstances;

    /// <summary>Describes traffic that has gone around it, with the remedy; null when none is known.</summary>
    public string? Bypass => Volatile.Read(ref _bypass);

    /// <summary>Time since it began.</summary>
    public TimeSpan Age => time.GetElapsedTime(_startTimestamp);

    /// <summary>Returns whether it has affected a connection to an instance.</summary>
    public bool HasAffected(string server) => _affectedServers.ContainsKey(server);

    /// <summary>Returns whether it leads the new connections of a port to <see cref="Successor"/>.</summary>
    public bool Moves(LinkTarget target) => Successor is not null && scope.Covers(target, caller: null) == true;

    public LinkEffect CreateEffect() => createEffect();

    /// <summary>Decides whether the next connection belongs to its share.</summary>
    public bool Draw() => scope.Share is not { } share || _random.NextDouble() < share;

    /// <summary>Takes one of the connections that it may affect.</summary>
    public bool TryClaim()
    {
        if (scope.Count is not { } count)
        {
            return true;
        }

        if (_claimedCount >= count)
        {
            return false;
        }

        _claimedCount++;
        return true;
    }

    public void AddAffectedConnection(LinkTarget target, LinkCaller? caller)
    {
        _affectedServers[target.Server] = true;
        caller ??= target.IsForTests ? LinkCaller.Tests : null;
        if (caller != LinkCaller.Tests)
        {
            _hasAffectedInstances = true;
        }

        if (Interlocked.Increment(ref _affectedConnections) == 1)
        {
            OnFirstEffect(caller is null ? $"a connection to {target.Server}" : $"a connection from {caller.Name} to {target.Server}");
            _firstEffect.SetResult();
        }
    }

    public void AddAffectedBytes(long count) => Interlocked.Add(ref _affectedBytes, count);

    /// <summary>Records traffic that goes around it. The first report stays.</summary>
    public void ReportBypass(string? bypass) => Interlocked.CompareExchange(ref _bypass, bypass, null);

    /// <summary>For reports.</summary>
    public string DescribeWithAge() => string.Create(CultureInfo.InvariantCulture, $"{description} for {Age.TotalSeconds:0.0} s")
        + (Bypass is { } bypass ? $", but {bypass}" : "");

    public override string ToString() => description;
}
