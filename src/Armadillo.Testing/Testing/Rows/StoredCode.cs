using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Records;

/// <summary>The routines and triggers of a server. Their source is read only when a request leads to it.</summary>
internal sealed class StoredCode
{
    private readonly Dictionary<SqlEntry, List<Lazy<Body>>> _bodies = [];

    /// <param name="entry">What runs the code.</param>
    /// <param name="source">Null when it is not SQL.</param>
    /// <param name="dialect">The dialect of the server.</param>
    public void Add(SqlEntry entry, string? source, SqlDialect dialect)
    {
        _bodies.TryAdd(entry, []);
        _bodies[entry].Add(new Lazy<Body>(() => Read(source, dialect)));
    }

    /// <summary>Returns the effects without rows of all code that an entry leads to.</summary>
    /// <param name="first">A call or a write of a request.</param>
    /// <param name="listCascades">Returns the writes that foreign keys add to one.</param>
    public SortedSet<string> ListEffects(SqlEntry first, Func<SqlEntry, IEnumerable<SqlEntry>> listCascades) =>
        new(ListReached(first, listCascades).SelectMany(ListBodies).SelectMany(body => body.Effects), StringComparer.Ordinal);

    /// <summary>Returns an entry with all calls and writes that it leads to.</summary>
    /// <param name="first">A call or a write of a request.</param>
    /// <param name="listCascades">Returns the writes that foreign keys add to one.</param>
    public HashSet<SqlEntry> ListReached(SqlEntry first, Func<SqlEntry, IEnumerable<SqlEntry>> listCascades)
    {
        HashSet<SqlEntry> seen = [first];
        var pending = new Queue<SqlEntry>(seen);
        while (pending.TryDequeue(out var entry))
        {
            foreach (var next in ListBodies(entry).SelectMany(body => body.Entries).Concat(listCascades(entry)).Where(seen.Add))
            {
                pending.Enqueue(next);
            }
        }

        return seen;
    }

    private static Body Read(string? source, SqlDialect dialect)
    {
        if (source is null)
        {
            return new Body(["unreadable code"], []);
        }

        var reader = new SqlEffectReader(dialect);
        var effects = reader.ReadRoutine(source);
        return new Body(reader.ListLasting(effects), effects.Entries);
    }

    private IEnumerable<Body> ListBodies(SqlEntry entry) => _bodies.GetValueOrDefault(entry, []).Select(body => body.Value);

    private sealed record Body(List<string> Effects, IReadOnlyCollection<SqlEntry> Entries);
}
