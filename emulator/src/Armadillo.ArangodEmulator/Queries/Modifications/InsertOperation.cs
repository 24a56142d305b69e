using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Modifications;

internal sealed class InsertOperation(Expression document, WriteTarget target) : Modification(target)
{
    private string _overwriteMode = "conflict";

    public override IEnumerable<Expression?> Expressions => [document];

    public override void Prepare(Row row)
    {
        base.Prepare(row);
        var mode = Settings["overwriteMode"];
        _overwriteMode = mode.AsString switch
        {
            "conflict" or "ignore" or "replace" or "update" => mode.AsString,
            _ when mode.IsNull => Settings["overwrite"].IsTrue ? "replace" : "conflict",
            _ => throw Options.Refusal("overwriteMode", mode),
        };

        // Without an old version there is no such variable, so arangod takes the name for a collection.
        if (Old is { IsUsed: true } && _overwriteMode is "conflict" or "ignore")
        {
            throw QueryError.NoCollection("OLD");
        }
    }

    protected override List<(AqlValue[] Row, AqlValue Answer)> Write(IEnumerable<Row> input, Row row)
    {
        var rows = new List<AqlValue[]>();
        var items = new List<DocumentItem>();
        foreach (var _ in input)
        {
            var value = document.Evaluate(row);
            if (ToDocument(value, row.Context) is not { } content)
            {
                continue;
            }

            rows.Add(row.Save());
            items.Add(new DocumentItem(null, content));
        }

        var options = CreateOptions() with { OverwriteMode = _overwriteMode, IgnoreRevs = IsOn("ignoreRevs") };
        var answers = items.Count == 0 ? [] : Apply(DocumentVerb.Insert, options, items, row.Context);
        return [.. rows.Zip(answers).Where(static pair => !pair.Second.IsNull)];
    }
}
