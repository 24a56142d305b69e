using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Finds out whether the copies of a request do what it did: the same statements, with the same values and outcomes, on the same data.
/// A value that also differs between two copies is generated, and no difference.
/// </summary>
/// <remarks>
/// A request is replayed with the servers of all fixtures that its application uses, and as the user of the original. The replay must get
/// the same status as the original, and send the same statements with the same values and results. It may differ in generated values, and
/// in reads of data that the request does not write. Long values are compared only by their beginning. If the application has a fake
/// <c>TimeProvider</c>, the test must not have advanced it since the original.
/// </remarks>
internal sealed class CopyComparison
{
    private readonly RunValues _original;
    private readonly RunValues _copy;
    private readonly List<RunPlace> _differences;

    /// <summary>The statements of the original and the first copy that must agree.</summary>
    private readonly List<LoggedRequest> _statements;

    /// <summary>The effects that look like housekeeping, and yet accompany every run.</summary>
    private readonly List<LoggedRequest> _hiddenEffects;

    public CopyComparison(RequestRun original, CopyRun copy)
    {
        (_original, _copy) = (new RunValues(original), new RunValues(copy));
        MissingReads = [.. original.Statements.Where(statement => IsRead(statement) && !_copy.HasSent(statement.Shape))];

        // What follows a message may be the work of its consumer, for which the original has not waited.
        var own = copy.Statements.TakeWhile(statement => statement.Request.HasResponse || statement.Request.IsUnreadable);
        _statements = [.. original.Statements, .. own.Where(statement => !_original.HasSent(statement.Shape))];

        // A cache in memory saves some reads, such as a driver's list of types. They matter only where the request writes.
        var written = ListWrittenTables(_statements);
        _statements.RemoveAll(statement => IsRead(statement) && !MayRead(statement, written) && !IsInBoth(statement));
        var shapes = _statements.Select(statement => statement.Shape).ToHashSet();
        _differences = [.. _original.ListDifferences(_copy).Where(Matters)];
        _hiddenEffects = [.. original.HousekeepingEffects];
        KeepHiddenEffectsOf(copy);

        bool Matters(RunPlace place)
        {
            if (place.Kind != PlaceKind.Data)
            {
                return shapes.Contains(place.Subject);
            }

            return copy.MayReadAnything || original.Statements.Any(statement => MayRead(statement, [place.Subject.ToLowerInvariant()]));
        }
    }

    /// <summary>The reads of the original that the first copy has not sent.</summary>
    public IReadOnlyList<LoggedRequest> MissingReads { get; }

    public bool HasDifference => _differences.Count + _hiddenEffects.Count > 0;

    /// <summary>Returns the tables that statements name as written.</summary>
    public static HashSet<string> ListWrittenTables(IEnumerable<LoggedRequest> statements) =>
        [.. statements.SelectMany(statement => statement.Request.Footprint?.Writes ?? [])];

    /// <summary>Returns whether a statement names one of some tables, or names none.</summary>
    public static bool MayRead(LoggedRequest statement, HashSet<string> tables) =>
        statement.Request.Footprint is not { } footprint || tables.Overlaps(footprint.Reads);

    /// <summary>Drops the differences that a further copy does not share with the first.</summary>
    public void Add(CopyRun copy)
    {
        var values = new RunValues(copy);
        _differences.RemoveAll(place => !values.IsEqualAt(place, _copy));
        KeepHiddenEffectsOf(copy);
    }

    /// <summary>Says what the first difference is, without any value; null when there is none.</summary>
    public string? Describe()
    {
        if (_differences.Where(place => place.Kind == PlaceKind.Data).Select(place => place.Subject).Min() is { } table)
        {
            return $"its copy finds other data in {table}";
        }

        var differences = _differences.ToLookup(place => place.Subject, place => place.Kind);
        var differing = _statements.Where(statement => differences.Contains(statement.Shape)).ToList();
        if (differing.Count == 0)
        {
            return _hiddenEffects is [var hidden, ..] ? $"its {hidden.Name} looks like background work of the application" : null;
        }

        if (differing.FindAll(statement => !_copy.HasSent(statement.Shape)) is [_, ..] missing)
        {
            return $"its copy does not send {ListNames(missing)}";
        }

        if (differing.FindAll(statement => !_original.HasSent(statement.Shape)) is [_, ..] further)
        {
            return $"its copy also sends {ListNames(further)}";
        }

        var (name, kinds) = (differing[0].Name, differences[differing[0].Shape]);
        if (kinds.Contains(PlaceKind.Count))
        {
            return $"its copy sends {name} another number of times";
        }

        var hasOtherValues = kinds.Any(kind => kind is PlaceKind.Segment or PlaceKind.Word);
        return hasOtherValues ? $"its copy sends {name} with other values" : $"its copy gets another result from {name}";
    }

    private static bool IsRead(LoggedRequest statement) => statement is
    {
        HasEffect: false,
        Request: { IsUnreadable: false, TransactionRole: not TransactionRole.Write, Footprint: not { Writes.Count: > 0 } },
    };

    private static string ListNames(List<LoggedRequest> statements) =>
        string.Join(", ", statements.Select(statement => statement.Name).Distinct());

    private bool IsInBoth(LoggedRequest statement) => _original.HasSent(statement.Shape) && _copy.HasSent(statement.Shape);

    private void KeepHiddenEffectsOf(CopyRun copy) =>
        _hiddenEffects.RemoveAll(effect => !copy.HousekeepingEffects.Any(other => other.Shape == effect.Shape));
}
