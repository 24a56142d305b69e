namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>Recognizes what Marten creates at first use. It does that only once, so the reset must keep the objects.</summary>
internal static class MartenObjects
{
    /// <summary>Returns whether Marten may use a database. Before its first use, only its assembly shows that.</summary>
    public static bool MayAppear(IEnumerable<Relation> relations) =>
        relations.Any(Include) || AppDomain.CurrentDomain.GetAssemblies().Any(assembly => assembly.GetName().Name == "Marten");

    public static bool Include(Relation relation) => relation.ExclusionNames.Any(name => name.StartsWith("mt_", StringComparison.Ordinal));
}
