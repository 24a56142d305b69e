using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Modifications;

/// <summary>
/// Looks a document up, and then inserts or changes one. As the manual warns, other requests can run between the two steps, so that
/// concurrent queries can all insert.
/// </summary>
/// <param name="lookup">Finds the document.</param>
/// <param name="inserted">The document to insert.</param>
/// <param name="changeVerb">Update or replace.</param>
/// <param name="change">The attributes for a document that was found.</param>
/// <param name="target">The collection and the options.</param>
internal sealed class UpsertOperation(
    UpsertLookup lookup, Expression inserted, DocumentVerb changeVerb, Expression change, WriteTarget target) : Modification(target)
{
    private bool _observesOwnWrites;

    public override IEnumerable<Expression?> Expressions => [lookup.Search, inserted, change];

    public override void Prepare(Row row)
    {
        base.Prepare(row);
        lookup.Prepare(row);
        _observesOwnWrites = IsOn("readOwnWrites") && row.Context.Data.ObservesOwnWrites.Value;
    }

    protected override List<(AqlValue[] Row, AqlValue Answer)> Write(IEnumerable<Row> input, Row row)
    {
        // The operations before this one must not see its writes.
        var rows = input.Select(static next => next.Save()).ToList();
        var results = new List<(AqlValue[] Row, AqlValue Answer)>();
        foreach (var values in rows)
        {
            row.Context.Step();
            row.Restore(values);
            var old = lookup.Find(Collection, row);
            row.Context.Data.LetOthersRun();
            row.Set(Old, old);
            if (WriteOne(old, row) is { IsNull: false } written)
            {
                results.Add((values, AqlValue.Object(("old", old), ("new", written))));
                if (_observesOwnWrites)
                {
                    lookup.Observe(written);
                }
            }
        }

        return results;
    }

    /// <summary>Returns the new document; null after an ignored error.</summary>
    private AqlValue WriteOne(AqlValue old, Row row)
    {
        // arangod evaluates both, whichever it needs.
        var insertValue = inserted.Evaluate(row);
        var changeValue = change.Evaluate(row);
        if (ToDocument(old.IsNull ? insertValue : changeValue, row.Context) is not { } document)
        {
            return AqlValue.Null;
        }

        var verb = old.IsNull ? DocumentVerb.Insert : changeVerb;
        var item = old.IsNull
            ? new DocumentItem(null, document)
            : Collection.Guard(verb, old["_key"].ToText(), document, RequiredRevision(changeValue));
        var options = CreateOptions() with { ReturnOld = false, ReturnNew = true };
        return Apply(verb, options, [item], row.Context)[0]["new"];
    }
}
