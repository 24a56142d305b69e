using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Modifications;
using Armadillo.ArangodEmulator.Queries.Operations;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

internal enum AccessKind
{
    Read,
    Write,

    /// <summary>WITH, or the edges of a traversal.</summary>
    Declaration,
}

/// <summary>A collection in a query.</summary>
/// <param name="Collection">The reference.</param>
/// <param name="Kind">What the query does with it there.</param>
internal sealed record CollectionUse(CollectionReference Collection, AccessKind Kind);

/// <summary>A query, and what the parser has noted for the checks that need bind parameters and collections.</summary>
internal sealed class ParsedQuery
{
    public QueryBlock Root { get; set; } = new([], null, false);

    public int VariableCount { get; set; }

    /// <summary>The operations of all blocks, in the order in which their text ends.</summary>
    public List<Operation> Operations { get; } = [];

    public List<Modification> Modifications { get; } = [];

    /// <summary>In the order of the text.</summary>
    public List<CollectionUse> Collections { get; } = [];

    /// <summary>In the order of the text; the names of those for collections start with @.</summary>
    public List<string> Parameters { get; } = [];

    public List<BoundAttributeAccess> BoundAttributes { get; } = [];

    /// <summary>An error that ends a run of the query, although its syntax is valid.</summary>
    public QueryError? DeferredError { get; set; }

    /// <summary>Whether the query can write more than once, or can still fail after it has written.</summary>
    public bool NeedsTransaction
    {
        get
        {
            if (Modifications is not [{ IsNested: false } only])
            {
                return Modifications.Count > 0;
            }

            var before = Root.Operations.TakeWhile(operation => operation != only).ToList();
            if (only is UpsertOperation && !before.TrueForAll(static operation => operation is LetOperation or FilterOperation))
            {
                return true;
            }

            return Root.Result is { CanFail: true }
                || Root.Operations.Skip(before.Count + 1).Any(static operation => operation is not LetOperation { Value.CanFail: false });
        }
    }

    /// <summary>Notes something that can read any document, which arangod does not allow after a write.</summary>
    public void NoteDynamicRead(string reader)
    {
        if (Modifications.Count > 0)
        {
            DeferredError ??= AccessAfterModification(reader);
        }
    }

    public static QueryError AccessAfterModification(string reader) => new(1579, $"access after data-modification by {reader}");
}
