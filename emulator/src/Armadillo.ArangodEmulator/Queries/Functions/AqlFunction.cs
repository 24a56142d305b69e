using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Functions;

internal sealed record AqlFunction(int MinArguments, int MaxArguments, Func<Call, AqlValue> Run)
{
    /// <summary>arangod's limit for functions with any number of arguments.</summary>
    public const int Many = 65536;

    /// <summary>Whether constant arguments give a constant result.</summary>
    public bool IsDeterministic { get; init; } = true;

    /// <summary>Whether it reads collections, which is not allowed after a write.</summary>
    public bool ReadsDocuments { get; init; }

    /// <summary>Whether arangod runs it only on a coordinator, so that PRUNE cannot use it.</summary>
    public bool NeedsCoordinator { get; init; }

    /// <summary>How many of the first arguments may be a collection, which stands for its name.</summary>
    public int CollectionArguments { get; init; }

    public static AqlFunction Unary(Func<AqlValue, AqlValue> run) => new(1, 1, call => run(call[0]));

    /// <summary>Creates a function that gives null and a warning unless its first argument is an array.</summary>
    public static AqlFunction OfArray(int minArguments, int maxArguments, Func<AqlArray, Call, AqlValue> run) =>
        new(minArguments, maxArguments, call => call[0].AsArray is { } array ? run(array, call) : call.ArrayExpected());

    public void CheckArgumentCount(string name, int count) => CheckArgumentCount(name, count, MinArguments, MaxArguments);

    public static void CheckArgumentCount(string name, int count, int min, int max)
    {
        if (count < min || count > max)
        {
            var expected = $"expected number of arguments: minimum: {min}, maximum: {max}";
            throw new QueryError(1541, $"invalid number of arguments for function '{name}()', {expected}");
        }
    }
}

/// <summary>One call of a function. The methods that warn return null, which is then the result.</summary>
internal sealed class Call(string name, AqlValue[] arguments, QueryContext context)
{
    public string Name { get; } = name;

    public IReadOnlyList<AqlValue> Arguments => arguments;

    public int Count => arguments.Length;

    public QueryContext Context { get; } = context;

    private string InvalidArgumentMessage => $"invalid argument type in call to function '{Name}()'";

    /// <summary>An argument; null if it was left out.</summary>
    public AqlValue this[int index] => index < arguments.Length ? arguments[index] : AqlValue.Null;

    /// <summary>Returns an option that, as in the source, only true and numbers other than zero turn on.</summary>
    public bool Flag(int index) => this[index].Number != 0;

    /// <summary>Returns the arguments from an index on. If that is a single array, its elements take its place.</summary>
    public IEnumerable<AqlValue> Spread(int start) => Count == start + 1 && this[start].AsArray is { } array ? array : arguments[start..];

    public AqlValue Warn(int code, string message) => Context.Warnings.Add(code, $"in function '{Name}()': {message}");

    public AqlValue InvalidArgument() => Context.Warnings.Add(1542, InvalidArgumentMessage);

    public AqlValue ArrayExpected() => Warn(1563, "array expected");

    public QueryError InvalidArgumentError() => new(1542, InvalidArgumentMessage);
}
