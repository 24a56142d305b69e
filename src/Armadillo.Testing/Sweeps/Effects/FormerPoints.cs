namespace Armadillo.Testing.Sweeps;

/// <summary>The points of earlier releases, in which each write to a store that speaks HTTP was an effect.</summary>
internal static class FormerPoints
{
    /// <summary>Returns whether a value of <c>Only</c> may mean such a point, and not the one that has its name today.</summary>
    public static bool MayHaveName(string only, List<SweepPoint> points, List<RecordedEffect> effects, bool isCrash)
    {
        var overHttp = effects.FindAll(effect => effect.Request is { Route: RequestRoute.Store, Original.HttpTarget: not null });
        if (points.Find(point => point.HasName(only, effects)) is not { } named)
        {
            return overHttp.Count > 0;
        }

        // A crash sweep does not count the writes within a stream transaction, so another request may have got their numbers.
        return isCrash
            && overHttp.Exists(effect => effect.Id == named.Effect && !effect.IsCommit)
            && overHttp.Exists(effect => effect.IsCommit);
    }
}
