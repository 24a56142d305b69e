using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

/// <summary>Reads and changes arrays by position. The treatment of null and of wrong arguments follows the source.</summary>
internal static class ArrayFunctions
{
    private static readonly AqlArray _empty = new([]);

    public static AqlFunction? Find(string name) => name switch
    {
        "LENGTH" or "COUNT" => AqlFunction.Unary(Length),
        "FIRST" => AqlFunction.OfArray(1, 1, static (array, _) => array.At(0)),
        "LAST" => AqlFunction.OfArray(1, 1, static (array, _) => array.At(-1)),
        "NTH" => AqlFunction.OfArray(2, 2, static (array, call) => call[1].ToInteger() is >= 0 and var i ? array.At(i) : AqlValue.Null),
        "POSITION" or "CONTAINS_ARRAY" => AqlFunction.OfArray(2, 3, Position),
        "FLATTEN" => AqlFunction.OfArray(
            1, 2, static (array, call) => AqlValue.Array(array.Flatten((long)Math.Max(call[1].ToNumber(), 1)))),
        "SORTED" => AqlFunction.OfArray(1, 1, static (array, call) => AqlValue.Array(array.Order(call.Context.Order))),
        "REVERSE" => new(1, 1, Reverse),
        "SLICE" => new(2, 3, Slice),
        "APPEND" => new(2, 3, Append),
        "PUSH" => Changing(2, 3, static (array, call) => IsAlreadyIn(array, call) ? array : array.Append(call[1])),
        "UNSHIFT" => Changing(2, 3, static (array, call) => IsAlreadyIn(array, call) ? array : array.Prepend(call[1])),
        "POP" => Shortening(static array => array.SkipLast(1)),
        "SHIFT" => Shortening(static array => array.Skip(1)),
        "REMOVE_NTH" => Changing(2, 2, RemoveNth),
        "REMOVE_VALUE" => Changing(2, 3, RemoveValue),
        "REMOVE_VALUES" => new(2, 2, RemoveValues),
        "REPLACE_NTH" => new(3, 4, ReplaceNth),
        "INTERLEAVE" => new(2, AqlFunction.Many, Interleave),
        "RANGE" => new(2, 3, Range),
        _ => null,
    };

    /// <summary>Creates a function that treats null as an empty array.</summary>
    private static AqlFunction Changing(int minArguments, int maxArguments, Func<AqlArray, Call, IEnumerable<AqlValue>> change) =>
        new(minArguments, maxArguments, call =>
        {
            var array = call[0].IsNull ? _empty : call[0].AsArray;
            return array is null ? call.InvalidArgument() : AqlValue.Array(change(array, call));
        });

    private static AqlFunction Shortening(Func<AqlArray, IEnumerable<AqlValue>> shorten) => new(1, 1, call => call[0].Type switch
    {
        AqlType.Null => AqlValue.Null,
        AqlType.Array => AqlValue.Array(shorten(call[0].AsArray!)),
        _ => call.InvalidArgument(),
    });

    private static bool IsAlreadyIn(AqlArray array, Call call) => call[2].IsTrue && array.Contains(call[1], ValueEquality.Instance);

    private static AqlValue Length(AqlValue value) => value.Type switch
    {
        AqlType.Null or AqlType.Bool => value.Number,
        AqlType.Array => value.AsArray!.Count,
        AqlType.Object => value.AsObject!.Count,
        _ => value.ToText().EnumerateRunes().Count(),
    };

    private static AqlValue Position(AqlArray array, Call call)
    {
        var index = array.TakeWhile(item => !ValueEquality.Instance.Equals(item, call[1])).Count();
        if (!call[2].IsTrue)
        {
            return index < array.Count;
        }

        return index < array.Count ? index : -1;
    }

    private static AqlValue Reverse(Call call) => call[0].Type switch
    {
        AqlType.Array => AqlValue.Array(call[0].AsArray!.Reverse()),
        AqlType.String => string.Concat(call[0].AsString!.EnumerateRunes().Reverse()),
        _ => call.ArrayExpected(),
    };

    private static AqlValue Slice(Call call)
    {
        if (call[0].AsArray is not { } array)
        {
            return call.InvalidArgument();
        }

        var start = call[1].ToPosition();
        if (start < 0)
        {
            start = Math.Max(array.Count + start, 0);
        }

        var length = call[2].IsNull ? array.Count : call[2].ToPosition();
        var end = Math.Min(length < 0 ? array.Count + length : start + length, array.Count);
        return AqlValue.Array(Enumerable.Range(start, Math.Max(end - start, 0)).Select(i => array[i]));
    }

    private static AqlValue Append(Call call)
    {
        if (call[1].IsNull || call[1].AsArray is [])
        {
            return call[0];
        }

        if (!call[0].IsNull && call[0].AsArray is null)
        {
            return call.InvalidArgument();
        }

        if (call[0].IsNull && call[1].AsArray is not null)
        {
            return call[1];
        }

        var items = (call[0].AsArray ?? _empty).Concat(call[1].AsArray ?? new AqlArray([call[1]]));
        return AqlValue.Array(call[2].IsTrue ? items.Distinct(ValueEquality.InSets) : items);
    }

    private static IEnumerable<AqlValue> RemoveNth(AqlArray array, Call call)
    {
        var position = call[1].ToNumber();
        var index = Math.Floor(position < 0 ? position + array.Count : position);
        return array.Where((_, i) => i != index);
    }

    private static IEnumerable<AqlValue> RemoveValue(AqlArray array, Call call)
    {
        var remaining = call[2].IsNull ? -1 : call[2].ToInteger();
        foreach (var item in array)
        {
            if (remaining != 0 && ValueEquality.Instance.Equals(item, call[1]))
            {
                remaining--;
            }
            else
            {
                yield return item;
            }
        }
    }

    private static AqlValue RemoveValues(Call call)
    {
        if (call[1].IsNull)
        {
            return call[0];
        }

        if (call[0].IsNull)
        {
            return _empty;
        }

        if (call[0].AsArray is not { } array || call[1].AsArray is not { } values)
        {
            return call.InvalidArgument();
        }

        var removed = values.ToHashSet(ValueEquality.Instance);
        return AqlValue.Array(array.Where(item => !removed.Contains(item)));
    }

    private static AqlValue ReplaceNth(Call call)
    {
        if (call[0].AsArray is not { } array)
        {
            return call.InvalidArgument();
        }

        var position = call[1].ToPosition();
        var index = position < 0 ? Math.Max(array.Count + position, 0) : position;
        if (call[1].IsNull || (index > array.Count && call.Count < 4))
        {
            throw call.InvalidArgumentError();
        }

        var padding = Enumerable.Repeat(call[3], Math.Max(index - array.Count, 0));
        return AqlValue.Array(array.Take(index).Concat(padding).Append(call[2]).Concat(array.Skip(index + 1)));
    }

    private static AqlValue Interleave(Call call)
    {
        if (call.Arguments.Any(static argument => argument.AsArray is null))
        {
            return call.ArrayExpected();
        }

        var items = call.Arguments.SelectMany(static argument => argument.AsArray!.Index());
        return AqlValue.Array(items.OrderBy(static item => item.Index).Select(static item => item.Item));
    }

    private static AqlValue Range(Call call)
    {
        if (call[2].IsNull)
        {
            return AqlArray.Range(call[0].ToInteger(), call[1].ToInteger());
        }

        var from = call[0].ToNumber();
        var to = call[1].ToNumber();
        var step = call[2].ToNumber();
        if (step == 0 || (from < to && step < 0) || (from > to && step > 0))
        {
            return call.InvalidArgument();
        }

        AqlArray.CheckRangeLength((to - from) / step);
        return AqlValue.Array(Steps(from, to, step));
    }

    /// <summary>Adds the steps up as the source does, with the same rounding errors.</summary>
    private static IEnumerable<AqlValue> Steps(double from, double to, double step)
    {
        for (var value = from; step > 0 ? value <= to : value >= to; value += step)
        {
            yield return value;
        }
    }
}
