using System.Diagnostics;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>Learns the housekeeping from the traffic, and counts what else happens. It lives on the loop of the links.</summary>
internal sealed class WireActivity
{
    /// <summary>When each poll was last sent, as a timestamp of the system.</summary>
    private readonly Dictionary<RequestPattern, long> _lastPolls = [];

    public Housekeeping Housekeeping { get; } = new();

    /// <summary>Whether everything that is sent now is housekeeping.</summary>
    public bool IsLearning { get; set; }

    /// <summary>The number of effects of all callers that were not housekeeping.</summary>
    public long EffectCount { get; private set; }

    /// <summary>Grows with each request that reaches a server, and with each response.</summary>
    public long TrafficCount { get; private set; }

    /// <summary>When the last effect happened, or when the sweep last caused a failure, as a timestamp of the system.</summary>
    public long LastEffect { get; set; }

    /// <summary>Returns the polls that have not been repeated since the last effect.</summary>
    public IEnumerable<string> ListOverduePolls() => _lastPolls.Where(poll => poll.Value < LastEffect).Select(poll => poll.Key.Name);

    public void OnDelivered(WireRequest request)
    {
        TrafficCount++;

        // A blocking pop is told of new work, so it need not be repeated.
        if (_lastPolls.ContainsKey(request.Pattern) || (IsLearning && !request.MayWait))
        {
            _lastPolls[request.Pattern] = Stopwatch.GetTimestamp();
        }
    }

    public void OnEnded(WireRequest request, ProtocolResponse? response)
    {
        TrafficCount++;
        if (IsLearning)
        {
            Housekeeping.Learn(request, response);
        }
        else if (Housekeeping.HasEffect(request, response) && !Housekeeping.Contains(request, response))
        {
            EffectCount++;
            LastEffect = Stopwatch.GetTimestamp();
        }
    }
}
