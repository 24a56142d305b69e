using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Modifications;

/// <summary>UPDATE, REPLACE or REMOVE.</summary>
/// <param name="verb">Which of them.</param>
/// <param name="selector">A key, or an object with a key.</param>
/// <param name="content">What follows WITH; otherwise the selector is the content too.</param>
/// <param name="target">The collection and the options.</param>
internal sealed class ChangeOperation(DocumentVerb verb, Expression selector, Expression? content, WriteTarget target)
    : Modification(target)
{
    public DocumentVerb Verb { get; } = verb;

    public Expression Selector { get; } = selector;

    public override IEnumerable<Expression?> Expressions => [Selector, content];

    protected override List<(AqlValue[] Row, AqlValue Answer)> Write(IEnumerable<Row> input, Row row)
    {
        var rows = new List<AqlValue[]>();
        var items = new List<DocumentItem>();
        foreach (var _ in input)
        {
            if (CreateItem(row) is { } item)
            {
                rows.Add(row.Save());
                items.Add(item);
            }
        }

        var answers = items.Count == 0 ? [] : Apply(Verb, CreateOptions(), items, row.Context);
        return [.. rows.Zip(answers).Where(static pair => !pair.Second.IsNull)];
    }

    private DocumentItem? CreateItem(Row row)
    {
        var selected = Selector.Evaluate(row);
        var document = Verb == DocumentVerb.Remove ? [] : ToDocument(content?.Evaluate(row) ?? selected, row.Context);
        if (document is null)
        {
            return null;
        }

        var key = selected.AsString ?? selected["_key"].AsString;
        if (key is null)
        {
            var error = selected.AsObject is null ? new QueryError(1227, "invalid document type") : new(1226, "missing document key");
            Fail(error, row.Context);
            return null;
        }

        // Unlike the document API, AQL does not accept an ID in place of a key.
        if (key.Contains('/', StringComparison.Ordinal) || HasWrongShardKey(selected, key))
        {
            Fail(new QueryError(1202, "document not found") { Status = 404 }, row.Context);
            return null;
        }

        return Collection.Guard(Verb, key, document, RequiredRevision(selected));
    }

    /// <summary>arangod looks only in the shard that the selector's shard keys name, where the document is only by chance.</summary>
    private bool HasWrongShardKey(AqlValue selected, string key)
    {
        var names = Collection.Source.ShardKeys;
        var onlySelects = content is not null || Verb == DocumentVerb.Remove;
        if (!onlySelects || names is ["_key"] || !names.All(name => selected.AsObject?.TryGet(name, out _) == true))
        {
            return false;
        }

        return names.Any(name => !ValueEquality.Instance.Equals(selected[name], Collection.Find(key)[name]));
    }
}
