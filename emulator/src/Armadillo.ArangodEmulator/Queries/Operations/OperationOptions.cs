using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <summary>The OPTIONS of an operation.</summary>
/// <param name="Statement">The name of the operation in messages.</param>
/// <param name="Literal">Null without OPTIONS.</param>
/// <param name="Position">Where the options are, or would be.</param>
internal sealed record OperationOptions(string Statement, ObjectLiteral? Literal, SourcePosition Position)
{
    /// <summary>Returns the options as an object, or null. As in arangod, each unknown one gets a warning.</summary>
    public AqlValue Read(Row row, params IReadOnlyCollection<string> known)
    {
        var options = Literal?.Evaluate(row) ?? AqlValue.Null;
        foreach (var name in options.AsObject?.Names.Except(known) ?? [])
        {
            row.Context.Warnings.Add(1539, $"in {Statement} statement: usage of unknown OPTIONS attribute '{name}'");
        }

        // Whether an index is usable is the optimizer's decision. A plain hint changes no result.
        if (options["forceIndexHint"].IsTrue && known.Contains("forceIndexHint"))
        {
            throw Refusal("forceIndexHint");
        }

        return options;
    }

    public QueryError Refusal(string option) => QueryError.Refusal($"the option {option} of {Statement}", Position);

    public QueryError Refusal(string option, AqlValue value) => Refusal($"{option}: {value.ToJsonText()}");
}
