using System.Globalization;

namespace Armadillo.Testing.Sweeps;

/// <summary>Identifies an effect in every run of an action.</summary>
/// <param name="Server">The server; empty for a failure point that the application has marked.</param>
/// <param name="Name">The name of the request or the failure point.</param>
/// <param name="Number">Its position among those with the same server and name, from 1.</param>
internal sealed record EffectId(string Server, string Name, int Number)
{
    public bool IsMarked => Server.Length == 0;

    /// <summary>Whether it is a write within a transaction. That is no lasting effect, but a connection can break there.</summary>
    public bool IsUncommitted { get; init; }
}

/// <summary>An effect as a recording has seen it.</summary>
internal sealed record RecordedEffect(EffectId Id, RequestPattern Pattern)
{
    /// <summary>Its request in one of the recordings; null for a failure point.</summary>
    public WireRequest? Request { get; init; }

    /// <summary>The effects that can happen before or after it.</summary>
    public HashSet<EffectId> Overlaps { get; } = [];

    /// <summary>Whether the application has responded to a caller since the effect before.</summary>
    public bool FollowsResponse { get; init; }

    /// <summary>Whether the application has responded without waiting for it.</summary>
    public bool IsOvertaken { get; init; }

    /// <summary>Whether it is the work of a consumer, a relay or a job, for which the action does not wait.</summary>
    public bool IsInBackground { get; init; }

    /// <summary>What can be seen of its request if that cannot be read; otherwise null.</summary>
    public RequestOutline? Outline { get; init; }

    public bool IsUnreadable => Outline is not null;

    /// <summary>Whether the idle system sends the same request, with another outcome.</summary>
    public bool IsPoll { get; init; }

    public bool IsCommit { get; init; }

    /// <summary>False for a request that is sent before there is work, such as a blocking pop.</summary>
    public bool CanBeHeld { get; init; } = true;
}

/// <summary>One moment at which a sweep causes a failure.</summary>
/// <param name="Id">Its name, as <c>Only</c> takes it.</param>
/// <param name="After">The effect that has just happened; null for a point that only lacks effects.</param>
/// <param name="Without">The effects that never arrive.</param>
/// <remarks>
/// <para>
/// Each effect gets an <c>after</c> point. Reads, polls that find nothing, and statements inside an open transaction are not effects.
/// Neither is a <c>createIndexes</c> or <c>CREATE … IF NOT EXISTS</c> that has created nothing on MongoDB or PostgreSQL. A request that the
/// library cannot classify counts as an effect.
/// </para>
/// <para>
/// An <c>after</c> point also covers a crash before the next effect. So a crash sweep adds a <c>without</c> point only for the first
/// effect, for an effect that follows the response to the caller, and for one that runs in parallel with another. A command that waits for
/// data, such as Redis's <c>BLPOP</c>, gets no such point. At a <c>without</c> point, the sweep holds the effect back, and kills the
/// application when it has done all that it can without that effect.
/// </para>
/// <para>
/// Of four or more equal parallel effects, only a few get points in a crash sweep. Routine background writes, such as the renewal of a
/// lease, get none.
/// </para>
/// </remarks>
internal sealed record SweepPoint(string Id, EffectId? After, IReadOnlyList<EffectId> Without)
{
    /// <summary>So many equal effects that overlap are a series, which gets a few points as a whole.</summary>
    public const int MinSeriesLength = 4;

    /// <summary>Whether the failure waits until the application has done all that it can without the requests that are held.</summary>
    public bool IsLate { get; init; }

    /// <summary>Whether it is tried only when <c>Only</c> names it, because the points of its series stand for it.</summary>
    public bool IsFolded { get; init; }

    /// <summary>The effect at which the failure happens.</summary>
    public EffectId Effect => After ?? Without[0];

    /// <summary>Returns the points of a crash sweep, without those that leave the same state as another.</summary>
    public static List<SweepPoint> ForCrashes(List<RecordedEffect> effects)
    {
        var names = new PointNames(effects);
        var points = new List<SweepPoint>();
        var first = effects.Find(effect => !effect.Id.IsMarked);
        foreach (var effect in effects)
        {
            if (effect.Id.IsMarked)
            {
                points.Add(new SweepPoint(names.Of(effect.Id), effect.Id, []));
                continue;
            }

            var series = FindSeries(effects, effect);
            var isEdge = series is [] || effect.Id == series[0] || effect.Id == series[^1];
            if (series is [var start, ..] && effect.Id == start)
            {
                points.AddRange(ForSeries(series, names));
            }

            points.AddRange(ForCrash(effect, effects, names, isFirst: effect == first)
                .Select(point => point with { IsFolded = !isEdge || (series is not [] && point is { After: not null, Without: not [] }) }));
        }

        return points;
    }

    /// <summary>Returns the points of a sweep of lost responses.</summary>
    public static List<SweepPoint> ForLostResponses(List<RecordedEffect> effects)
    {
        var names = new PointNames(effects);
        var points = new List<SweepPoint>();
        foreach (var effect in effects)
        {
            var (id, name) = (effect.Id, names.Of(effect.Id));
            var equal = effects.FindAll(other => other.Id with { Number = id.Number } == id);
            if (id.IsUncommitted)
            {
                // A transaction that outlives its connection keeps each write, and a retry may apply any of them twice.
                var isInMiddle = effect != equal[0] && effect != equal[^1];
                var isFolded = isInMiddle && effect.Request?.Original?.TransactionId is null;
                points.Add(new SweepPoint($"during {name}", id, []) { IsFolded = isFolded });
                continue;
            }

            if (effect is { IsCommit: true, CanBeHeld: true })
            {
                points.Add(new SweepPoint($"without {name}", After: null, [id]));
            }

            points.Add(new SweepPoint($"after {name}", id, []));
        }

        return points;
    }

    private static IEnumerable<SweepPoint> ForCrash(RecordedEffect effect, List<RecordedEffect> effects, PointNames names, bool isFirst)
    {
        var (id, name) = (effect.Id, names.Of(effect.Id));
        var others = effects.FindAll(other => effect.Overlaps.Contains(other.Id) && other.CanBeHeld);
        var isAsynchronous = effect.Overlaps.Count > 0 || effect.IsOvertaken;

        // Otherwise a crash after the effect before leaves the same state.
        if (effect.CanBeHeld && (isFirst || effect.FollowsResponse || isAsynchronous))
        {
            var isLate = isAsynchronous || effect.FollowsResponse || effect.IsInBackground || effect.IsPoll;
            yield return new SweepPoint($"without {name}", After: null, [id]) { IsLate = isLate };
        }

        // Of two effects that overlap only with each other, the point without one is the point with only the other.
        if (others.Count > 1 || others.Exists(other => other.Overlaps.Count > 1))
        {
            var missing = others.ConvertAll(other => other.Id);
            yield return new SweepPoint($"after {name}, without {names.Of(missing)}", id, missing);
        }

        yield return new SweepPoint($"after {name}", id, []) { IsLate = isAsynchronous && effect.CanBeHeld };
    }

    /// <summary>Nothing of the series happens, only its first effect, or its first half.</summary>
    private static IEnumerable<SweepPoint> ForSeries(List<EffectId> series, PointNames names) =>
        from done in new[] { 0, 1, series.Count / 2 }
        select new SweepPoint($"without {names.Of(series[done..])}", After: null, series[done..]) { IsLate = true };

    /// <summary>Returns the equal effects that are sent in parallel, by their numbers; none when there are few.</summary>
    private static List<EffectId> FindSeries(List<RecordedEffect> effects, RecordedEffect effect)
    {
        var series = effects.Where(other => IsEqual(other.Id) && other.CanBeHeld && other.Overlaps.Any(IsEqual))
            .Select(other => other.Id).OrderBy(id => id.Number).ToList();
        return series.Count >= MinSeriesLength && series.Contains(effect.Id) ? series : [];

        bool IsEqual(EffectId id) => id with { Number = effect.Id.Number } == effect.Id;
    }

    private sealed class PointNames(List<RecordedEffect> effects)
    {
        public string Of(EffectId id) => id.IsMarked || id.Number > 1 ? $"{GetStem(id)} {GetNumber(id)}" : GetStem(id);

        /// <summary>Sorts the names, because parallel requests arrive in any order, and gives a series as a range.</summary>
        public string Of(List<EffectId> ids)
        {
            var parts = new List<string>();
            foreach (var group in ids.OrderBy(id => id.Number).GroupBy(GetStem).OrderBy(group => group.Key, StringComparer.Ordinal))
            {
                var isRange = group.Count() > 2 && group.Last().Number - group.First().Number + 1 == group.Count();
                parts.AddRange(isRange ? [$"{group.Key} {GetNumber(group.First())} to {GetNumber(group.Last())}"] : group.Select(Of));
            }

            return string.Join(" and ", parts);
        }

        private static string GetNumber(EffectId id) => string.Create(CultureInfo.InvariantCulture, $"#{id.Number}");

        private string GetStem(EffectId id)
        {
            var needsServer = effects.Exists(other => other.Id.Name == id.Name && (other.Id.Server != id.Server || other.IsUnreadable));
            return needsServer && !id.IsMarked ? $"{id.Name} to {id.Server}" : id.Name;
        }
    }
}
