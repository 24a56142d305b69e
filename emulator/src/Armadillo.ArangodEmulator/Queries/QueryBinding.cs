using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Parsing;
using Armadillo.ArangodEmulator.Queries.Runtime;

namespace Armadillo.ArangodEmulator.Queries;

/// <summary>Checks a parsed query against its bind parameters and the collections of the database, before anything runs.</summary>
internal static class QueryBinding
{
    /// <param name="query">The query.</param>
    /// <param name="row">Its row.</param>
    /// <param name="allowsCollectionOperands">The value of --query.allow-collections-in-expressions.</param>
    public static void Bind(ParsedQuery query, Row row, bool allowsCollectionOperands)
    {
        BindParameters(query, row);
        if (query.DeferredError is { } deferred)
        {
            throw deferred;
        }

        OpenCollections(query, row.Context);
        if (!allowsCollectionOperands && query.Collections.Find(static use => use.Collection.IsOperand) is { } operand)
        {
            throw new QueryError(1568, $"collection '{operand.Collection.GetName(row.Context)}' used as expression operand");
        }
    }

    private static void BindParameters(ParsedQuery query, Row row)
    {
        var given = row.Context.Parameters.AsObject?.Names ?? [];
        if (query.Parameters.Except(given).FirstOrDefault() is { } missing)
        {
            throw new QueryError(1551, $"no value specified for declared bind parameter '{missing}'");
        }

        if (given.Except(query.Parameters).FirstOrDefault() is { } undeclared)
        {
            throw new QueryError(1552, $"bind parameter '{undeclared}' was not declared in the query");
        }

        foreach (var access in query.BoundAttributes)
        {
            access.Bind(row);
        }
    }

    /// <summary>As in the source, a collection must not occur after a write to it.</summary>
    private static void OpenCollections(ParsedQuery query, QueryContext context)
    {
        var written = new HashSet<QueryCollection>();
        foreach (var use in query.Collections)
        {
            var name = use.Collection.GetName(context);
            if (use.Kind == AccessKind.Declaration)
            {
                if (context.Data.TryOpen(name) is not null || !context.Data.IsView(name))
                {
                    context.Data.Declare(name);
                }

                continue;
            }

            var collection = context.Data.Declare(name);
            if (written.Contains(collection))
            {
                throw ParsedQuery.AccessAfterModification($"collection '{collection.Name}'");
            }

            if (use.Kind == AccessKind.Write)
            {
                written.Add(collection);
            }
        }
    }
}
