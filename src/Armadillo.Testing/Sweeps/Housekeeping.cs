using System.Diagnostics;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps;

/// <summary>What all requests from one place in an application have in common.</summary>
internal sealed record RequestPattern(string Server, string Name, string Pattern)
{
    public static RequestPattern Of(WireExchange exchange) =>
        new(exchange.Connection.Target.Server, exchange.Request.Name, exchange.Request.Pattern);
}

/// <summary>What the applications send while no action runs: polls, heartbeats, and the locks of job schedulers.</summary>
internal sealed class Housekeeping
{
    private const int MaxPatterns = 1000;

    /// <summary>When each was last sent, as a timestamp of the system.</summary>
    private readonly Dictionary<RequestPattern, long> _lastSent = [];

    /// <summary>With their outcomes, because a poll that finds work is no longer housekeeping.</summary>
    private readonly HashSet<(RequestPattern Pattern, string? Outcome, bool HasEffect)> _outcomes = [];

    private readonly SortedSet<string> _effects = new(StringComparer.Ordinal);

    /// <summary>Whether everything that is sent now is housekeeping.</summary>
    public bool IsLearning { get; set; }

    /// <summary>The names of its effects.</summary>
    public IReadOnlyCollection<string> Effects => _effects;

    public IReadOnlyCollection<RequestPattern> Patterns => _lastSent.Keys;

    /// <summary>Returns whether a request that has ended was housekeeping.</summary>
    public bool Contains(WireExchange exchange) => _outcomes.Contains(GetOutcome(exchange));

    /// <summary>Returns whether housekeeping sends requests like this one.</summary>
    public bool HasPattern(RequestPattern pattern) => _lastSent.ContainsKey(pattern);

    /// <summary>Returns a request that has not been repeated since a moment; null when all have.</summary>
    public RequestPattern? FindNotSentSince(long timestamp) => _lastSent.FirstOrDefault(entry => entry.Value < timestamp).Key;

    public void OnDelivered(WireExchange exchange)
    {
        var pattern = RequestPattern.Of(exchange);
        if (_lastSent.ContainsKey(pattern) || (IsLearning && _lastSent.Count < MaxPatterns))
        {
            _lastSent[pattern] = Stopwatch.GetTimestamp();
        }
    }

    public void OnEnded(WireExchange exchange)
    {
        if (!IsLearning || _outcomes.Count >= MaxPatterns)
        {
            return;
        }

        _outcomes.Add(GetOutcome(exchange));
        if (exchange.HasEffect && exchange.Connection.UnreadableReason is null)
        {
            _effects.Add(exchange.Request.Name);
        }
    }

    /// <summary>The response to a commit is the same whether or not the poll in its transaction has found work.</summary>
    private static (RequestPattern, string?, bool) GetOutcome(WireExchange exchange) =>
        (RequestPattern.Of(exchange), exchange.Response?.Text, exchange.HasEffect);
}
