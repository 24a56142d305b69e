using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Databases;

/// <summary>Explains an argument that names no collection.</summary>
internal static class MissingCollection
{
    public static string Describe(string collection, string database, IEnumerable<string> existing)
    {
        var nearest = Spelling.FindNearest(collection, existing.Where(name => name.StartsWith('_') == collection.StartsWith('_')));
        var advice = nearest is null ? "Create it first." : $"The nearest name is '{nearest}'.";
        return $"There is no collection '{collection}' in the database '{database}'. {advice}";
    }
}
