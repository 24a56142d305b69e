using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Finds functions by their names in capitals.</summary>
internal static class FunctionTable
{
    /// <summary>Returns null for a function that is unknown or not emulated.</summary>
    public static AqlFunction? Find(string name) =>
        TypeFunctions.Find(name)
        ?? ArrayFunctions.Find(name)
        ?? SetFunctions.Find(name)
        ?? DocumentFunctions.Find(name)
        ?? StringFunctions.Find(name)
        ?? PatternFunctions.Find(name)
        ?? EncodingFunctions.Find(name)
        ?? NumericFunctions.Find(name)
        ?? StatisticsFunctions.Find(name)
        ?? BitFunctions.Find(name)
        ?? DateFunctions.Find(name)
        ?? DateArithmeticFunctions.Find(name)
        ?? ServerFunctions.Find(name)
        ?? FindDynamicCall(name);

    /// <summary>Returns the error for a name that <see cref="Find"/> does not know: a refusal if arangod may know it.</summary>
    public static QueryError Missing(string name, SourcePosition? position = null)
    {
        if (name.Contains("::", StringComparison.Ordinal))
        {
            return QueryError.Refusal($"the user-defined function {name}()", position);
        }

        if (IsNotEmulated(name))
        {
            return QueryError.Refusal($"the function {name}()", position);
        }

        return new QueryError(1540, $"usage of unknown function '{name}()'");
    }

    /// <summary>Returns whether a function that often follows a write is known to end no query, whatever its arguments are.</summary>
    public static bool NeverFails(string name) =>
        name is "KEEP" or "UNSET" or "MERGE" or "HAS" or "LENGTH" or "CONCAT" or "NOT_NULL" or "IS_NULL" or "TO_STRING" or "TO_BOOL";

    private static bool IsNotEmulated(string name) => name
        is "ANALYZER" or "BOOST" or "EXISTS" or "PHRASE" or "TOKENS" or "BM25" or "TFIDF" or "OFFSET_INFO" or "FULLTEXT"
        or "LEVENSHTEIN_MATCH" or "NGRAM_MATCH" or "NGRAM_SIMILARITY" or "NGRAM_POSITIONAL_SIMILARITY"
        or "MINHASH" or "MINHASH_COUNT" or "MINHASH_ERROR" or "MINHASH_MATCH" or "DECAY_EXP" or "DECAY_GAUSS" or "DECAY_LINEAR"
        or "COSINE_SIMILARITY" or "L1_DISTANCE" or "L2_DISTANCE" or "APPROX_NEAR_COSINE" or "APPROX_NEAR_L2" or "APPROX_NEAR_INNER_PRODUCT"
        or "DISTANCE" or "IS_IN_POLYGON" or "NEAR" or "WITHIN" or "WITHIN_RECTANGLE"
        or "GEO_AREA" or "GEO_CONTAINS" or "GEO_DISTANCE" or "GEO_EQUALS" or "GEO_INTERSECTS" or "GEO_IN_RANGE"
        or "GEO_POINT" or "GEO_MULTIPOINT" or "GEO_LINESTRING" or "GEO_MULTILINESTRING" or "GEO_POLYGON" or "GEO_MULTIPOLYGON"
        or "V8" or "HASH" or "COLLECTIONS" or "SHARD_ID" or "SCHEMA_GET" or "SCHEMA_VALIDATE" or "DATE_TIMEZONES";

    private static AqlFunction? FindDynamicCall(string name) => name switch
    {
        "CALL" => new(1, AqlFunction.Many, static call => Invoke(call, call.Arguments.Skip(1)))
        {
            IsDeterministic = false,
            NeedsCoordinator = true,
        },
        "APPLY" => new(1, 2, Apply) { IsDeterministic = false, NeedsCoordinator = true },
        _ => null,
    };

    private static AqlValue Apply(Call call)
    {
        if (call[1].IsNull)
        {
            return Invoke(call, []);
        }

        return call[1].AsArray is { } arguments ? Invoke(call, arguments) : call.InvalidArgument();
    }

    private static AqlValue Invoke(Call call, IEnumerable<AqlValue> arguments)
    {
        var name = call[0].AsString?.ToUpperInvariant() ?? throw call.InvalidArgumentError();
        if (FindDynamicCall(name) is not null)
        {
            throw QueryError.Refusal($"a call of {name}() through {call.Name}()");
        }

        var function = Find(name) ?? throw Missing(name);
        var inner = new Call(name, [.. arguments], call.Context);
        function.CheckArgumentCount(name, inner.Count);
        return function.Run(inner);
    }
}
