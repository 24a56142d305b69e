using Armadillo.ArangodEmulator.Queries.Functions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <summary>Reduces the values of one group. Unlike the function of the same name, it never warns.</summary>
internal abstract class Aggregator
{
    public abstract AqlValue Result { get; }

    /// <summary>Returns what creates an aggregator for each group; null for a function that AGGREGATE does not allow.</summary>
    public static Func<QueryContext, Aggregator>? Find(string function) => function switch
    {
        "LENGTH" or "COUNT" => static _ => new Counter(),
        "MIN" => static context => new Extreme(context.Order, sign: -1),
        "MAX" => static context => new Extreme(context.Order, sign: 1),
        "PUSH" => static context => new Collector(context, new List<AqlValue>(), AqlValue.Array),
        "UNIQUE" => static context => new Collector(context, NewSet(), AqlValue.Array),
        "SORTED_UNIQUE" => static context => new Collector(
            context, new HashSet<AqlValue>(ValueEquality.Instance), values => AqlValue.Array(values.Order(context.Order))),
        "COUNT_DISTINCT" or "COUNT_UNIQUE" => static context => new Collector(context, NewSet(), static values => values.Count),
        not "PRODUCT" when NumberSummary.FindResult(function) is { } result => _ => new Summary(result),
        _ when BitFunctions.FindOperator(function) is { } combine => _ => new Bits(combine),
        _ => null,
    };

    public abstract void Add(AqlValue value);

    private static HashSet<AqlValue> NewSet() => new(ValueEquality.InSets);

    private sealed class Counter : Aggregator
    {
        private long _count;

        public override AqlValue Result => _count;

        public override void Add(AqlValue value) => _count++;
    }

    private sealed class Extreme(ValueOrder order, int sign) : Aggregator
    {
        private AqlValue _best;

        public override AqlValue Result => _best;

        public override void Add(AqlValue value)
        {
            if (!value.IsNull && (_best.IsNull || Math.Sign(order.Compare(value, _best)) == sign))
            {
                _best = value;
            }
        }
    }

    private sealed class Collector(QueryContext context, ICollection<AqlValue> values, Func<ICollection<AqlValue>, AqlValue> finish)
        : Aggregator
    {
        public override AqlValue Result => finish(values);

        public override void Add(AqlValue value)
        {
            var before = values.Count;
            values.Add(value);
            if (values.Count > before)
            {
                context.Memory.Hold(value.Size);
            }
        }
    }

    private sealed class Summary(Func<NumberSummary, AqlValue> finish) : Aggregator
    {
        private NumberSummary? _summary;

        /// <summary>As in the source, even the sum of no rows is null.</summary>
        public override AqlValue Result => _summary is null ? AqlValue.Null : finish(_summary);

        public override void Add(AqlValue value)
        {
            _summary ??= new NumberSummary();
            _summary.Add(value);
        }
    }

    private sealed class Bits(Func<long, long, long> combine) : Aggregator
    {
        private long? _bits;
        private bool _isValid = true;

        public override AqlValue Result => _isValid && _bits is { } bits ? bits : AqlValue.Null;

        public override void Add(AqlValue value)
        {
            if (!value.IsNull)
            {
                _isValid &= BitFunctions.IsOperand(value);
                _bits = _bits is { } bits ? combine(bits, value.ToInteger()) : value.ToInteger();
            }
        }
    }
}
