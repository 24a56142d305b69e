using System.Globalization;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>What about a run is compared at a place.</summary>
internal enum PlaceKind
{
    /// <summary>A column of the data before the run.</summary>
    Data,

    /// <summary>How often a statement was sent.</summary>
    Count,

    /// <summary>What the server has responded.</summary>
    Outcome,

    /// <summary>A value of a statement, or a part of the content of a message or a call.</summary>
    Segment,

    /// <summary>One word of a segment, which may mix generated words with others.</summary>
    Word,
}

/// <summary>A place that has a value in each run of a request.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Subject">The shape of a statement, or the name of a table.</param>
/// <param name="Detail">The position of a word, or the source and the name of a column.</param>
internal sealed record RunPlace(PlaceKind Kind, string Subject, string Detail = "");

/// <summary>Takes a run apart into single values, so that those that are generated can be told from those that are not.</summary>
internal sealed class RunValues
{
    /// <summary>A loop of any length would make another kind of pair each time.</summary>
    private const int MaxRepetitions = 3;

    /// <summary>None of them occurs in Base64, so a random value is always one word.</summary>
    private static readonly char[] _separators = [' ', '\n', ',', '(', ')', '{', '}', '[', ']', '"', '&'];

    private readonly Dictionary<RunPlace, string> _values = [];

    public RunValues(RequestRun run)
    {
        foreach (var (column, digest) in run.DataBefore)
        {
            _values[new RunPlace(PlaceKind.Data, column.Table, $"{column.Source} {column.Name}")] = digest;
        }

        foreach (var statements in run.Statements.Where(statement => !statement.Request.IsUnreadable).GroupBy(statement => statement.Shape))
        {
            _values[new RunPlace(PlaceKind.Count, statements.Key)] = statements.Count().ToString(CultureInfo.InvariantCulture);
            _values[new RunPlace(PlaceKind.Outcome, statements.Key)] = Join(statements.Select(statement => statement.Response?.Text ?? ""));
            foreach (var parts in statements.SelectMany(Split).GroupBy(part => part.Place, part => part.Text))
            {
                _values[parts.Key] = Join(parts);
            }
        }
    }

    /// <summary>Returns whether the run has sent a statement with this shape.</summary>
    public bool HasSent(string shape) => _values.ContainsKey(new RunPlace(PlaceKind.Count, shape));

    public bool IsEqualAt(RunPlace place, RunValues other) => _values.GetValueOrDefault(place) == other._values.GetValueOrDefault(place);

    /// <summary>A word that only one run has is no difference of its own, because its segment differs too.</summary>
    public IEnumerable<RunPlace> ListDifferences(RunValues other) => _values.Keys.Union(other._values.Keys)
        .Where(place => place.Kind != PlaceKind.Word || (_values.ContainsKey(place) && other._values.ContainsKey(place)))
        .Where(place => !IsEqualAt(place, other));

    /// <summary>
    /// Returns the places at which two runs have the same value. They tell two transfers from one account from two in opposite directions.
    /// </summary>
    public static IEnumerable<string> ListCommonValues(RequestRun one, RequestRun other)
    {
        var places = ListValues(other).ToLookup(value => value.Text, value => value.Place);
        return ListValues(one).Where(value => places.Contains(value.Text)).Select(value => $"{value.Place} = {places[value.Text].First()}");
    }

    private static IEnumerable<PlacedValue> ListValues(RequestRun run)
    {
        foreach (var statements in run.Statements.Where(statement => !statement.Request.IsUnreadable).GroupBy(statement => statement.Shape))
        {
            var syntax = statements.Key.Split(_separators).ToHashSet(StringComparer.OrdinalIgnoreCase);
            foreach (var (number, statement) in statements.Take(MaxRepetitions).Index())
            {
                foreach (var word in Split(statement).Where(part => part.Place.Kind == PlaceKind.Word && !syntax.Contains(part.Text)))
                {
                    yield return word with { Place = word.Place with { Detail = $"{number} {word.Place.Detail}" } };
                }
            }
        }
    }

    private static IEnumerable<PlacedValue> Split(LoggedRequest statement)
    {
        var shape = statement.Shape;
        var values = statement.Request.ListValues().Select(value => value.Text ?? "");
        foreach (var (number, segment) in values.Concat(statement.Content?.Split('\'') ?? []).Index())
        {
            yield return new PlacedValue(segment, new RunPlace(PlaceKind.Segment, shape, $"{number}"));
            foreach (var (position, word) in segment.Split(_separators, StringSplitOptions.RemoveEmptyEntries).Index())
            {
                yield return new PlacedValue(word, new RunPlace(PlaceKind.Word, shape, $"{number}.{position}"));
            }
        }
    }

    /// <summary>Statements that are sent together may arrive in any order.</summary>
    private static string Join(IEnumerable<string> values) => string.Join('\n', values.Order(StringComparer.Ordinal));

    private sealed record PlacedValue(string Text, RunPlace Place);
}
