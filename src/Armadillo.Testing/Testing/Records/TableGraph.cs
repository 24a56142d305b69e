using System.ComponentModel;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Records;

/// <summary>The tables of a server, and the ways in which a request to one reaches others. Names have no schema, and any case.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TableGraph
{
    private readonly HashSet<string> _tables = [];
    private readonly HashSet<string> _opaque = [];
    private readonly HashSet<(string Child, string Parent, bool Cascades)> _references = [];

    /// <summary>Adds a table.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="isPlain">False for a view, and for a table with a trigger, a rule, a policy or partitions.</param>
    public void AddTable(string name, bool isPlain)
    {
        ArgumentNullException.ThrowIfNull(name);
        (isPlain ? _tables : _opaque).Add(name.ToLowerInvariant());
    }

    /// <summary>Adds a foreign key.</summary>
    /// <param name="child">The table that has it.</param>
    /// <param name="parent">The table to which it refers.</param>
    /// <param name="cascades">Whether a change of the parent can change the child.</param>
    public void AddReference(string child, string parent, bool cascades)
    {
        ArgumentNullException.ThrowIfNull(child);
        ArgumentNullException.ThrowIfNull(parent);
        _references.Add((child.ToLowerInvariant(), parent.ToLowerInvariant(), cascades));
    }

    /// <summary>Returns everything that a request can reach; null when that cannot be proved.</summary>
    internal static RequestFootprint? Prove(RequestFootprint? named, TableGraph? schema)
    {
        if (named is not { IsComplete: true })
        {
            return null;
        }

        return named.DependsOnSchema ? schema?.Expand(named) : named;
    }

    private RequestFootprint? Expand(RequestFootprint named)
    {
        var writes = named.Writes.Distinct().ToList();
        for (var index = 0; index < writes.Count; index++)
        {
            var parent = writes[index];
            writes.AddRange([.. _references.Where(key => key.Parent == parent && key.Cascades).Select(key => key.Child).Except(writes)]);
        }

        if (named.Reads.Concat(writes).Any(_opaque.Contains)
            || writes.Exists(name => name != SqlFootprint.SharedState && !_tables.Contains(name)))
        {
            return null;
        }

        // A write checks the foreign keys in both directions.
        var neighbours = _references.Where(key => writes.Contains(key.Child) || writes.Contains(key.Parent))
            .SelectMany(key => new[] { key.Child, key.Parent });
        return named with { Reads = [.. named.Reads.Union(neighbours)], Writes = writes };
    }
}
