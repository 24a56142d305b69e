using System.Globalization;

namespace Armadillo.Testing.Sweeps;

/// <summary>Identifies an effect in every run of an action.</summary>
/// <param name="Server">The server; empty for a failure point that the application has marked.</param>
/// <param name="Name">The name of the request or the failure point.</param>
/// <param name="Number">Its position among those with the same server and name, from 1.</param>
internal sealed record EffectId(string Server, string Name, int Number)
{
    public bool IsMarked => Server.Length == 0;
}

/// <summary>An effect as a recording has seen it.</summary>
internal sealed record RecordedEffect(EffectId Id, RequestPattern Pattern)
{
    /// <summary>The effects that can happen before or after it.</summary>
    public HashSet<EffectId> Overlaps { get; } = [];

    /// <summary>Whether the application has responded to a caller since the effect before.</summary>
    public bool FollowsResponse { get; init; }

    /// <summary>Whether the application has responded without waiting for it.</summary>
    public bool IsOvertaken { get; init; }

    /// <summary>Whether it is the work of a consumer, a relay or a job, for which the action does not wait.</summary>
    public bool IsInBackground { get; init; }

    public bool IsUnreadable { get; init; }
}

/// <summary>One moment at which a sweep strikes.</summary>
/// <param name="Id">Its name, as <c>Only</c> takes it.</param>
/// <param name="After">The effect that has just happened; null to strike when the application can do no more.</param>
/// <param name="Without">The effects that never arrive.</param>
internal sealed record SweepPoint(string Id, EffectId? After, IReadOnlyList<EffectId> Without)
{
    /// <summary>Whether <see cref="After"/> is held until the application has done all that it can without it.</summary>
    public bool IsLate { get; init; }

    /// <summary>Returns the points of a crash sweep, without those that leave the same state as another.</summary>
    public static List<SweepPoint> ForCrashes(List<RecordedEffect> effects)
    {
        var names = Name(effects);
        var points = new List<SweepPoint>();
        var first = effects.Find(effect => !effect.Id.IsMarked);
        foreach (var effect in effects)
        {
            var (id, name) = (effect.Id, names[effect.Id]);
            if (id.IsMarked)
            {
                points.Add(new SweepPoint(name, id, []));
                continue;
            }

            // Otherwise a crash after the effect before leaves the same state.
            var others = effects.FindAll(other => effect.Overlaps.Contains(other.Id));
            var isAsynchronous = others.Count > 0 || effect.IsOvertaken;
            if (effect == first || effect.FollowsResponse || isAsynchronous)
            {
                points.Add(new SweepPoint($"without {name}", After: null, [id]));
            }

            // Of two effects that overlap only with each other, the point without one is the point with only the other.
            if (others.Count > 1 || others.Exists(other => other.Overlaps.Count > 1))
            {
                var missing = string.Join(" and ", others.Select(other => names[other.Id]));
                points.Add(new SweepPoint($"after {name}, without {missing}", id, others.ConvertAll(other => other.Id)));
            }

            points.Add(new SweepPoint($"after {name}", id, []) { IsLate = isAsynchronous });
        }

        return points;
    }

    /// <summary>Returns the points of a sweep of lost responses.</summary>
    public static List<SweepPoint> ForLostResponses(List<RecordedEffect> effects)
    {
        var names = Name(effects);
        return effects.ConvertAll(effect => new SweepPoint($"after {names[effect.Id]}", effect.Id, []));
    }

    private static Dictionary<EffectId, string> Name(List<RecordedEffect> effects)
    {
        var names = new Dictionary<EffectId, string>();
        foreach (var effect in effects)
        {
            var id = effect.Id;
            var name = id.Name;
            var isAmbiguous = effects.Exists(other => other.Id.Name == id.Name && other.Id.Server != id.Server);
            if (!id.IsMarked && (isAmbiguous || effect.IsUnreadable))
            {
                name += $" to {id.Server}";
            }

            names[id] = id.IsMarked || id.Number > 1 ? string.Create(CultureInfo.InvariantCulture, $"{name} #{id.Number}") : name;
        }

        return names;
    }
}
