using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Modifications;

/// <summary>Finds the document of an UPSERT, in the collection as it was and among the writes that the operation observes.</summary>
internal abstract class UpsertLookup(Expression search)
{
    private readonly OrderedDictionary<string, AqlValue> _written = new(StringComparer.Ordinal);

    public Expression Search { get; } = search;

    public virtual void Prepare(Row row)
    {
    }

    /// <summary>Returns a document, or null.</summary>
    public abstract AqlValue Find(QueryCollection collection, Row row);

    public virtual void Observe(AqlValue document) => _written[document["_key"].ToText()] = document;

    protected AqlValue Latest(QueryCollection collection, string key) =>
        _written.TryGetValue(key, out var own) ? own : collection.Find(key);

    protected AqlValue Latest(AqlValue document) => _written.GetValueOrDefault(document["_key"].ToText(), document);

    protected IEnumerable<AqlValue> AllLatest(QueryCollection collection) =>
        collection.Scan().Where(document => !_written.ContainsKey(document["_key"].ToText())).Concat(_written.Values);
}

/// <summary><c>UPSERT FILTER condition</c></summary>
internal sealed class FilterLookup(Variable current, Expression condition) : UpsertLookup(condition)
{
    public override AqlValue Find(QueryCollection collection, Row row)
    {
        foreach (var document in AllLatest(collection))
        {
            row.Context.Step();
            row[current] = document;
            if (Search.Evaluate(row).IsTrue)
            {
                return document;
            }
        }

        return AqlValue.Null;
    }
}

/// <summary><c>UPSERT { attribute: value }</c>. As in the source, a nested object literal is matched attribute by attribute too.</summary>
internal sealed class ExampleLookup(Expression example) : UpsertLookup(example)
{
    private readonly List<string[]> _paths = [];

    // Without it, an UPSERT in a loop would take quadratic time. An entry is outdated if the document has changed since.
    private Dictionary<AqlValue, List<AqlValue>>? _index;

    public override void Prepare(Row row)
    {
        if (Search is BindParameter && Search.Evaluate(row).AsObject is null)
        {
            throw NoLiteral();
        }

        AddPaths([], Search, row);
    }

    public override AqlValue Find(QueryCollection collection, Row row)
    {
        var wanted = Search.Evaluate(row);
        var values = Project(wanted);
        var candidates = wanted["_key"].AsString is { } key ? [Latest(collection, key)] : Indexed(collection, values).Select(Latest);
        return candidates.FirstOrDefault(document => !document.IsNull && ValueEquality.Instance.Equals(Project(document), values));
    }

    public override void Observe(AqlValue document)
    {
        base.Observe(document);
        AddToIndex(document);
    }

    private static QueryError NoLiteral() => new(1501, "expecting object literal with literal attribute names in example");

    private List<AqlValue> Indexed(QueryCollection collection, AqlValue values)
    {
        if (_index is null)
        {
            _index = new Dictionary<AqlValue, List<AqlValue>>(ValueEquality.Instance);
            foreach (var document in AllLatest(collection))
            {
                AddToIndex(document);
            }
        }

        return _index.GetValueOrDefault(values) ?? [];
    }

    private void AddToIndex(AqlValue document)
    {
        if (_index is not null)
        {
            var values = Project(document);
            _index.TryAdd(values, []);
            _index[values].Add(document);
        }
    }

    private AqlValue Project(AqlValue document) =>
        AqlValue.Array(_paths.Select(path => path.Aggregate(document, static (value, name) => value[name])));

    private void AddPaths(string[] path, Expression expression, Row row)
    {
        var members = expression switch
        {
            ObjectLiteral literal => literal.Members,
            BindParameter or Literal when expression.Evaluate(row).AsObject is { } bound =>
                [.. bound.Attributes.Select(static a => new ObjectMember(new Literal(a.Name), new Literal(a.Value)))],
            _ => [],
        };
        if (members.Count == 0 && path.Length > 0)
        {
            _paths.Add(path);
        }

        foreach (var member in members)
        {
            var name = member.Name as Literal ?? throw NoLiteral();
            AddPaths([.. path, name.Value.ToText()], member.Value, row);
        }
    }
}
