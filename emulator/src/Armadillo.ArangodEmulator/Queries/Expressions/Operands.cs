using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Expressions;

internal sealed class Literal(AqlValue value) : Expression
{
    public AqlValue Value { get; } = value;

    protected override AqlValue Compute(Row row) => Value;
}

internal sealed class BindParameter(string name) : Expression
{
    public string Name { get; } = name;

    protected override AqlValue Compute(Row row) => row.Context.Parameters[Name];
}

internal sealed class VariableReference : Expression
{
    public VariableReference(Variable variable)
    {
        Variable = variable;
        IsConstant = variable.IsConstant;
        variable.IsUsed = true;
    }

    public Variable Variable { get; }

    public override IReadOnlyList<Variable> Variables => [Variable];

    protected override AqlValue Compute(Row row) => row[Variable];
}

/// <summary>A collection, by its name or by a bind parameter.</summary>
internal sealed class CollectionReference : Expression
{
    public CollectionReference(string text, bool isParameter)
    {
        Text = text;
        IsParameter = isParameter;
        IsConstant = false;
    }

    /// <summary>The name of the collection, or of the parameter.</summary>
    public string Text { get; }

    public bool IsParameter { get; }

    /// <summary>Whether it stands for all its documents in an expression, which arangod allows only on request.</summary>
    public bool IsOperand { get; set; } = true;

    public string GetName(QueryContext context) =>
        IsParameter ? context.Parameters[Text].AsString ?? throw QueryError.InvalidParameter(Text) : Text;

    public QueryCollection Open(QueryContext context) => context.Data.Declare(GetName(context));

    protected override AqlValue Compute(Row row) => IsOperand ? AqlValue.Array(Open(row.Context).Scan()) : GetName(row.Context);
}

internal sealed class ArrayLiteral(IReadOnlyList<Expression> items) : Expression(items)
{
    protected override AqlValue Compute(Row row) => AqlValue.Array(items.Select(item => item.Evaluate(row)));
}

internal sealed record ObjectMember(Expression Name, Expression Value);

internal sealed class ObjectLiteral(IReadOnlyList<ObjectMember> members)
    : Expression(members.SelectMany(static member => (Expression[])[member.Name, member.Value]))
{
    public IReadOnlyList<ObjectMember> Members { get; } = members;

    protected override AqlValue Compute(Row row) =>
        AqlValue.Object(Members.Select(member => (member.Name.Evaluate(row).ToText(), member.Value.Evaluate(row))));
}
