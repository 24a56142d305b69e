using System.ComponentModel;
using Armadillo.Testing.Identity;

namespace Armadillo.Testing.Kits;

/// <summary>Decides whether specs and their parts are the same, as the library does when it shares or reuses servers.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SpecEquality
{
    /// <summary>
    /// Returns whether all fields have the same content, including the items of collections and what delegates have captured. Records
    /// compare collections by reference, so call this from their <c>Equals</c>.
    /// </summary>
    public static bool AreEqual<TSpec>(TSpec spec, TSpec? other)
        where TSpec : class => Fingerprint.AreEqual(spec, other);

    /// <summary>Returns the names of the items, such as migrations, for which a later list has none with equal name and content.</summary>
    public static IReadOnlyList<string> FindMissing<TItem>(IEnumerable<TItem>? earlier, IEnumerable<TItem>? later, Func<TItem, string> name)
        where TItem : class
    {
        // A null is reported when the spec is validated.
        var kept = (later ?? []).OfType<TItem>().ToLookup(name);
        return [.. (earlier ?? []).OfType<TItem>().Where(item => !IsKept(item)).Select(name)];

        bool IsKept(TItem item)
        {
            var candidates = kept[name(item)];
            return candidates.Any(other => ReferenceEquals(item, other)) || candidates.Any(other => AreEqual(item, other));
        }
    }

    /// <summary>
    /// Returns a key for caching a result between runs. It covers the current content of a value, the code that it calls, what that code
    /// has captured, and the files that its texts name.
    /// </summary>
    /// <returns><see langword="null"/> when the value cannot be described completely; the result must not be cached then.</returns>
    public static string? FindCacheKey(object value)
    {
        ArgumentNullException.ThrowIfNull(value);
        try
        {
            var stored = new StoredFingerprint();
            stored.Add(Fingerprint.OfObject("value", value));
            return stored.ComputeHash();
        }
        catch (Exception e) when (e is NotSupportedException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
