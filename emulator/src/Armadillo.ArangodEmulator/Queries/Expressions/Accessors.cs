using System.Globalization;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Expressions;

/// <summary><c>target.name</c></summary>
internal sealed class AttributeAccess(Expression target, string name) : Expression(target)
{
    public Expression Target { get; } = target;

    public string Name { get; } = name;

    protected override AqlValue Compute(Row row) => Target.Evaluate(row)[Name];
}

/// <summary><c>target.@name</c>, where the parameter is a name or a path of names.</summary>
internal sealed class BoundAttributeAccess(Expression target, BindParameter parameter) : Expression(target)
{
    private IReadOnlyList<string> _path = [];

    public Expression Target { get; } = target;

    public BindParameter Parameter { get; } = parameter;

    public IReadOnlyList<string> Path => _path;

    public void Bind(Row row)
    {
        var value = Parameter.Evaluate(row);
        _path = [.. (value.AsArray ?? new AqlArray([value])).Select(static name => name.AsString ?? "")];
        if (_path.Count == 0 || _path.Contains(""))
        {
            throw QueryError.InvalidParameter(Parameter.Name);
        }
    }

    protected override AqlValue Compute(Row row) => _path.Aggregate(Target.Evaluate(row), static (value, name) => value[name]);
}

/// <summary><c>target[index]</c></summary>
internal sealed class IndexedAccess(Expression target, Expression index) : Expression(target, index)
{
    public Expression Target { get; } = target;

    public Expression Index { get; } = index;

    protected override AqlValue Compute(Row row)
    {
        var container = Target.Evaluate(row);
        var index = Index.Evaluate(row);
        return (container.Type, index.Type) switch
        {
            (AqlType.Object, AqlType.String) => container[index.AsString!],
            (AqlType.Object, AqlType.Number) => container[index.ToInteger().ToString(CultureInfo.InvariantCulture)],
            (AqlType.Array, AqlType.Number) => container.AsArray!.At(index.ToInteger()),
            (AqlType.Array, AqlType.String) when long.TryParse(index.AsString, NumberStyles.AllowLeadingSign, null, out var position) =>
                container.AsArray!.At(position),
            _ => AqlValue.Null,
        };
    }
}

/// <summary>One position of the pattern in <c>LET [a, b] = target</c>, which gives null for anything but an array.</summary>
internal sealed class ElementAccess(Expression target, int position) : Expression(target)
{
    protected override AqlValue Compute(Row row) => target.Evaluate(row).AsArray?.At(position) ?? AqlValue.Null;
}
