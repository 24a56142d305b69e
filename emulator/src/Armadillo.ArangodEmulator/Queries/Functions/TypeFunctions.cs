using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Checks and converts types, and chooses values by their types.</summary>
internal static class TypeFunctions
{
    public static AqlFunction? Find(string name) => name switch
    {
        "IS_NULL" => Is(AqlType.Null),
        "IS_BOOL" => Is(AqlType.Bool),
        "IS_NUMBER" => Is(AqlType.Number),
        "IS_STRING" => Is(AqlType.String),
        "IS_ARRAY" or "IS_LIST" => Is(AqlType.Array),

        // A stored document cannot have duplicate attribute names here, which is all that CHECK_DOCUMENT looks for.
        "IS_OBJECT" or "IS_DOCUMENT" or "CHECK_DOCUMENT" => Is(AqlType.Object),
        "IS_KEY" => AqlFunction.Unary(static value => value.AsString is { } key && DocumentKeys.IsKey(key)),
        "TYPENAME" => AqlFunction.Unary(static value => value.TypeName),
        "TO_BOOL" => AqlFunction.Unary(static value => value.IsTrue),
        "TO_NUMBER" => AqlFunction.Unary(static value => value.IsNumber ? value : value.ToNumber()),
        "TO_STRING" => AqlFunction.Unary(static value => value.ToText()),
        "TO_ARRAY" or "TO_LIST" => AqlFunction.Unary(ToArray),
        "NOT_NULL" => First(static value => !value.IsNull),
        "FIRST_LIST" => First(static value => value.Type == AqlType.Array),
        "FIRST_DOCUMENT" => First(static value => value.Type == AqlType.Object),
        "IN_RANGE" => new(5, 5, InRange),
        "MIN_MATCH" => new(2, AqlFunction.Many, MinMatch),
        _ => null,
    };

    private static AqlFunction Is(AqlType type) => AqlFunction.Unary(value => value.Type == type);

    private static AqlFunction First(Func<AqlValue, bool> fits) => new(1, AqlFunction.Many, call => call.Arguments.FirstOrDefault(fits));

    private static AqlValue ToArray(AqlValue value) => value.Type switch
    {
        AqlType.Null => new AqlArray([]),
        AqlType.Array => value,
        AqlType.Object => AqlValue.Array(value.AsObject!.Attributes.Select(static attribute => attribute.Value)),
        _ => new AqlArray([value]),
    };

    private static AqlValue InRange(Call call)
    {
        if (!call[3].IsBool || !call[4].IsBool)
        {
            return call.InvalidArgument();
        }

        var toLow = call.Context.Order.Compare(call[0], call[1]);
        var toHigh = call.Context.Order.Compare(call[0], call[2]);
        return (toLow > 0 || (toLow == 0 && call[3].IsTrue)) && (toHigh < 0 || (toHigh == 0 && call[4].IsTrue));
    }

    private static AqlValue MinMatch(Call call)
    {
        var required = call.Arguments[^1];
        if (!required.IsNumber)
        {
            return call.InvalidArgument();
        }

        return call.Arguments.SkipLast(1).Count(static value => value.IsTrue) >= required.ToInteger();
    }
}
