using System.Collections.Immutable;
using System.Globalization;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Recordings;

/// <summary>A request that a recording or a failure point keeps.</summary>
/// <param name="Observed">The request.</param>
/// <param name="Sender">The code that has sent it, as far as that is known.</param>
internal readonly record struct KeptRequest(ObservedRequest Observed, Sender Sender)
{
    /// <summary>The positions of its statements that have hit a failure point; null for all statements.</summary>
    public ImmutableHashSet<int>? HitIndexes { get; init; }

    /// <summary>Whether a driver has traced it as a command, even if the recording ignores its origin.</summary>
    public bool IsTraced { get; init; }
}

/// <summary>Keeps requests up to a limit, and the first reason why one is missing. Safe for use from several threads.</summary>
/// <param name="maxCount">The most requests, and the most statements in them.</param>
/// <param name="maxMebibytes">The most data in them.</param>
/// <param name="remedy">What to do about a limit that was passed.</param>
internal sealed class KeptRequests(int maxCount, int maxMebibytes, string remedy)
{
    /// <summary>No reader keeps more of one request.</summary>
    private const int Mebibyte = 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly List<KeptRequest> _requests = [];
    private long _size;

    public int MaxCount => maxCount;

    /// <summary>Why the requests are incomplete; null while they are complete.</summary>
    public string? Gap { get; private set; }

    public string LimitMessage =>
        string.Create(CultureInfo.InvariantCulture, $"More than {maxCount:N0} statements or {maxMebibytes} MiB have arrived. {remedy}");

    public void Add(KeptRequest request)
    {
        lock (_lock)
        {
            _size += Math.Min(request.Observed.Size, Mebibyte);
            if (_requests.Count == maxCount || _size > (long)maxMebibytes * Mebibyte)
            {
                AddGap(LimitMessage);
            }

            if (Gap is null)
            {
                _requests.Add(request);
            }
        }
    }

    /// <summary>Adds one statement of a request.</summary>
    public void AddHit(ObservedRequest observed, int index)
    {
        lock (_lock)
        {
            if (_requests is [.., { HitIndexes: { } indexes } last] && last.Observed == observed)
            {
                _requests[^1] = last with { HitIndexes = indexes.Add(index) };
            }
            else
            {
                Add(new KeptRequest(observed, Sender: default) { HitIndexes = [index] });
            }
        }
    }

    public void AddGap(string reason)
    {
        lock (_lock)
        {
            Gap ??= reason;
            _requests.Clear();
        }
    }

    /// <summary>Returns the requests in the order of their arrival. An injected error counts as a hit only with its response.</summary>
    public List<KeptRequest> ToList()
    {
        lock (_lock)
        {
            return [.. _requests.OrderBy(request => request.Observed.ArrivalTimestamp)];
        }
    }
}
