using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Reads and changes objects, and takes document IDs apart.</summary>
internal static class DocumentFunctions
{
    public static AqlFunction? Find(string name) => name switch
    {
        "HAS" => new(2, 2, static call => call[0].AsObject is { } document && document.TryGet(call[1].ToText(), out _)),
        "ATTRIBUTES" or "KEYS" => OfObject(1, 3, Attributes),
        "VALUES" => OfObject(1, 2, static (document, call) => AqlValue.Array(Listed(document, call).Select(static pair => pair.Value))),
        "ENTRIES" => OfObject(1, 1, static (document, _) => AqlValue.Array(document.Attributes.Select(Entry))),
        "VALUE" => OfObject(2, 2, Value),
        "KEEP" => Selecting(keeps: true, isRecursive: false),
        "KEEP_RECURSIVE" => Selecting(keeps: true, isRecursive: true),
        "UNSET" => Selecting(keeps: false, isRecursive: false),
        "UNSET_RECURSIVE" => Selecting(keeps: false, isRecursive: true),
        "MERGE" => Merging(isRecursive: false),
        "MERGE_RECURSIVE" => Merging(isRecursive: true),
        "MATCHES" => new(2, 3, Matches),
        "TRANSLATE" => new(2, 3, Translate),
        "ZIP" => new(2, 2, Zip),
        "PARSE_IDENTIFIER" => OfId(static (collection, key) => AqlValue.Object(("collection", collection), ("key", key))),
        "PARSE_COLLECTION" => OfId(static (collection, _) => collection),
        "PARSE_KEY" => OfId(static (_, key) => key),
        "IS_SAME_COLLECTION" => new(2, 2, IsSameCollection) { CollectionArguments = 2 },
        _ => null,
    };

    /// <summary>Returns a string itself, and of an object its <c>_id</c>; otherwise null.</summary>
    public static string? IdOf(AqlValue value) => value.AsString ?? value["_id"].AsString;

    private static AqlFunction OfObject(int minArguments, int maxArguments, Func<AqlObject, Call, AqlValue> run) =>
        new(minArguments, maxArguments, call => call[0].AsObject is { } document ? run(document, call) : call.InvalidArgument());

    private static AqlFunction OfId(Func<string, string, AqlValue> run) =>
        new(1, 1, call => IdOf(call[0])?.Split('/') is [var collection, var key] ? run(collection, key) : call.InvalidArgument());

    private static AqlFunction Selecting(bool keeps, bool isRecursive) =>
        OfObject(2, AqlFunction.Many, (document, call) => Select(document, SelectedNames(call), keeps, isRecursive));

    private static AqlFunction Merging(bool isRecursive) => new(1, AqlFunction.Many, call =>
    {
        var parts = call.Spread(0);
        return parts.All(static part => part.AsObject is not null) ? Merge(parts, isRecursive) : call.InvalidArgument();
    });

    private static AqlValue Entry((string Name, AqlValue Value) attribute) => new AqlArray([attribute.Name, attribute.Value]);

    private static IEnumerable<(string Name, AqlValue Value)> Listed(AqlObject document, Call call) =>
        document.Attributes.Where(attribute => !call.Flag(1) || !attribute.Name.StartsWith('_'));

    private static AqlValue Attributes(AqlObject document, Call call)
    {
        IComparer<string> order = call.Flag(2) ? call.Context.Order.Collation : StringComparer.Ordinal;
        return AqlValue.Array(Listed(document, call).Select(static attribute => attribute.Name).Order(order));
    }

    private static AqlValue Value(AqlObject document, Call call)
    {
        if (call[1].AsArray is not { } path)
        {
            return call.InvalidArgument();
        }

        var value = path.Count == 0 ? AqlValue.Null : document;
        foreach (var step in path)
        {
            value = step.Type switch
            {
                AqlType.String => value[step.AsString!],
                AqlType.Number when step.Number >= 0 && value.AsArray is { } array => array.At(step.ToInteger()),
                _ => AqlValue.Null,
            };
        }

        return value;
    }

    private static HashSet<string> SelectedNames(Call call)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var argument in call.Arguments.Skip(1))
        {
            if (argument.Type is AqlType.String or AqlType.Number)
            {
                names.Add(argument.ToText());
            }

            foreach (var item in argument.AsArray ?? Enumerable.Empty<AqlValue>())
            {
                if (item.AsString is { } name)
                {
                    names.Add(name);
                }
                else
                {
                    call.InvalidArgument();
                }
            }
        }

        return names;
    }

    private static AqlValue Select(AqlObject document, HashSet<string> names, bool keeps, bool isRecursive)
    {
        var selected = new List<(string, AqlValue)>();
        foreach (var (name, value) in document.Attributes.Where(attribute => names.Contains(attribute.Name) == keeps))
        {
            selected.Add((name, isRecursive && value.AsObject is { } inner ? Select(inner, names, keeps, isRecursive) : value));
        }

        return AqlValue.Object(selected);
    }

    private static AqlValue Merge(IEnumerable<AqlValue> parts, bool isRecursive)
    {
        var merged = new OrderedDictionary<string, AqlValue>(StringComparer.Ordinal);
        foreach (var (name, value) in parts.SelectMany(static part => part.AsObject!.Attributes))
        {
            var descends = isRecursive && value.AsObject is not null && merged.GetValueOrDefault(name).AsObject is not null;
            merged[name] = descends ? Merge([merged[name], value], isRecursive) : value;
        }

        return AqlValue.Object(merged.Select(static pair => (pair.Key, pair.Value)));
    }

    private static AqlValue Matches(Call call)
    {
        if (call[0].AsObject is null)
        {
            return false;
        }

        foreach (var (index, example) in (call[1].AsArray ?? new AqlArray([call[1]])).Index())
        {
            if (example.AsObject is not { } expected)
            {
                call.InvalidArgument();
            }
            else if (expected.Attributes.All(attribute => ValueEquality.Instance.Equals(attribute.Value, call[0][attribute.Name])))
            {
                return call[2].IsTrue ? index : (AqlValue)true;
            }
        }

        return call[2].IsTrue ? -1 : (AqlValue)false;
    }

    private static AqlValue Translate(Call call)
    {
        if (call[1].AsObject is not { } lookup)
        {
            return call.InvalidArgument();
        }

        if (lookup.TryGet(call[0].ToText(), out var translation))
        {
            return translation;
        }

        return call.Count == 3 ? call[2] : call[0];
    }

    private static AqlValue Zip(Call call)
    {
        if (call[0].AsArray is not { } names || call[1].AsArray is not { } values || names.Count != values.Count)
        {
            return call.InvalidArgument();
        }

        return AqlValue.Object(names.Select(Conversions.ToText).Zip(values));
    }

    private static AqlValue IsSameCollection(Call call)
    {
        var first = IdOf(call[0])?.Split('/')[0];
        var second = IdOf(call[1])?.Split('/')[0];
        return string.IsNullOrEmpty(first) || string.IsNullOrEmpty(second) ? call.InvalidArgument() : first == second;
    }
}
