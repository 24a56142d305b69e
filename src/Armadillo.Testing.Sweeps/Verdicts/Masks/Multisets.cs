namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Compares lists whose order does not matter.</summary>
internal static class Multisets
{
    /// <summary>Returns the items that the lists do not all have equally often.</summary>
    public static HashSet<T> FindUnequal<T>(IReadOnlyList<IEnumerable<T>> lists)
        where T : notnull
    {
        var counts = lists.Select(list => list.CountBy(item => item).ToDictionary()).ToList();
        var unequal = new HashSet<T>();
        foreach (var item in counts.SelectMany(count => count.Keys))
        {
            if (counts.Exists(count => count.GetValueOrDefault(item) != counts[0].GetValueOrDefault(item)))
            {
                unequal.Add(item);
            }
        }

        return unequal;
    }
}
