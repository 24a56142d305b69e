using Armadillo.Testing.Kits;

namespace Armadillo.Testing.MongoDb.Protocol;

internal sealed record CollectionName(string Database, string Name)
{
    private const string BucketPrefix = "system.buckets.";

    /// <summary>Whether the server writes it for itself: signing keys, sessions and their transactions.</summary>
    public bool IsBookkeeping => (Database, Name) is (MongoConnection.Admin, "system.keys")
        or ("config", not ("settings" or "clusterParameters"));

    /// <summary>Whether the server keeps a copy in memory, or refuses direct writes.</summary>
    public bool IsSystem => Database == "config" || Name.StartsWith("system.", StringComparison.Ordinal);

    /// <summary>Whether it only stores the views or time series that are listed under their own names.</summary>
    public bool IsStorage => Name == "system.views" || IsBuckets(Name);

    public static bool IsBuckets(string name) => name.StartsWith(BucketPrefix, StringComparison.Ordinal);

    /// <summary>Reads <c>database.collection</c>. The buckets of a time series get the name of the series.</summary>
    public static CollectionName Parse(string text)
    {
        var parts = text.Split('.', 2);
        var name = parts.ElementAtOrDefault(1) ?? "";
        return new CollectionName(parts[0], IsBuckets(name) ? name[BucketPrefix.Length..] : name);
    }

    public bool IsExcluded(ResetExclusions exclusions) => !exclusions.IsEmpty && exclusions.Contains(Name, ToString());

    public override string ToString() => $"{Database}.{Name}";
}
