namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Two requests of one test, with what they do in both serial orders from the data before one of them.</summary>
/// <remarks>
/// The data before the earlier request is tried first, and then the data before the later one. For example, a test creates an invoice and
/// pays it. From the data before both, the payment is refused until the invoice exists, so every order equals a serial one. From the data
/// before the payment, the payment can race with a copy of the first request, which then creates a second invoice.
/// </remarks>
internal sealed class RequestPair
{
    /// <summary>Sorted by route, so that the name of the pair does not depend on which of them the test has sent first.</summary>
    private readonly List<Member> _members;

    private RequestPair(RecordedRequest origin, Member earlier, Member later)
    {
        Origin = origin;
        _members = [.. new[] { earlier, later }.OrderBy(member => member.Request.Request.Route, StringComparer.Ordinal)];
    }

    /// <summary>The request whose data each run begins with.</summary>
    public RecordedRequest Origin { get; }

    /// <summary>The requests, sorted by their routes.</summary>
    public IReadOnlyList<ExaminedRequest> Requests => _members.ConvertAll(member => member.Request);

    /// <summary>What each request does when it comes first.</summary>
    public IReadOnlyList<CopyRun> FirstRuns => _members.ConvertAll(member => member.First);

    /// <summary>Is equal for pairs of which one stands for the others.</summary>
    public string Kind
    {
        get
        {
            string[] halves = [_members[0].Describe(_members[1]), _members[1].Describe(_members[0])];
            return $"{string.Join("\n\n", halves.Order(StringComparer.Ordinal))}\n{_members[0].First.SharesRecordsWith(_members[1].First)}";
        }
    }

    /// <summary>Whether each request does what it did in its test, in at least one order.</summary>
    public bool IsLikeOriginals => _members.TrueForAll(member => member.IsLikeOriginal);

    /// <summary>Whether one request writes in no order, and takes part for the sake of its response.</summary>
    public bool HasReader { get; private init; }

    /// <summary>Whether neither request needs the other to come first.</summary>
    private bool AreRivals => _members.TrueForAll(member => member.First.HasWritten);

    private bool CanBothWrite => _members.TrueForAll(member => member.First.HasWritten || member.Second.HasWritten);

    /// <summary>
    /// Whether one request is turned away at its first statement until the other has had its only effect, with which that one ends. Every
    /// order then equals a serial one.
    /// </summary>
    private bool IsOnlySerial =>
        _members.Exists(member => member.IsTurnedAwayAtOnce) && _members.Exists(member => member.EndsWithItsOnlyEffect);

    /// <summary>Finds the data from which two requests race best.</summary>
    /// <param name="earlier">A writer.</param>
    /// <param name="later">A writer, or a request that has written nothing, perhaps because the first was there before it.</param>
    /// <param name="runner">Sends the copies.</param>
    /// <returns>Null when there is no data from which they can race.</returns>
    public static async Task<RequestPair?> TryAsync(ExaminedRequest earlier, ExaminedRequest later, ISweepRunner runner)
    {
        var early = await TryAsync(earlier.Request, earlier, later, runner).ConfigureAwait(false);
        if (early is null || !later.IsWriter || early is { IsLikeOriginals: true, AreRivals: true })
        {
            return early;
        }

        var late = await TryAsync(later.Request, earlier, later, runner).ConfigureAwait(false);
        if (early.IsOnlySerial || !early.CanBothWrite)
        {
            // The later request needs what the earlier one creates, so only the data after that is left for a race.
            return late is { CanBothWrite: true } ? late : null;
        }

        var isLateBetter = late is { IsLikeOriginals: true } && (late.AreRivals || !early.IsLikeOriginals);
        return isLateBetter ? late : early;
    }

    private static async Task<RequestPair?> TryAsync(
        RecordedRequest origin, ExaminedRequest earlier, ExaminedRequest later, ISweepRunner runner)
    {
        var backward = await runner.SendAsync(origin, [later.Request, earlier.Request]).ConfigureAwait(false);
        if (!later.IsWriter && !later.Request.KeepsUser && backward[0].User != later.Request.Original.User)
        {
            later.Request.KeepsUser = true;
            backward = await runner.SendAsync(origin, [later.Request, earlier.Request]).ConfigureAwait(false);
        }

        // A reader may send more statements after the write, as its test has seen it do, or before it, as when that deletes its record.
        var hasReader = !later.IsWriter && !backward[0].HasWritten && earlier.IsLikeOriginal(backward[1]);
        if (hasReader && !MaySeeMixedData(backward[0]) && !MaySeeMixedData(later.Request.Original))
        {
            return null;
        }

        var forward = await runner.SendAsync(origin, [earlier.Request, later.Request]).ConfigureAwait(false);
        if (hasReader && (forward[1].HasWritten || !(MaySeeMixedData(backward[0]) || MaySeeMixedData(forward[1]))))
        {
            return null;
        }

        return new RequestPair(origin, new Member(earlier, forward[0], backward[1]), new Member(later, backward[0], forward[1]))
        {
            HasReader = hasReader,
        };

        bool MaySeeMixedData(RequestRun reader) =>
            reader.Status is ['2' or '3', _, _] && ReaderEvidence.MaySeeMixedData(reader, backward[1], earlier.Access.Writes);
    }

    /// <param name="Request">One request of the pair.</param>
    /// <param name="First">What it does before the other.</param>
    /// <param name="Second">What it does after the other.</param>
    private sealed record Member(ExaminedRequest Request, CopyRun First, CopyRun Second)
    {
        /// <summary>A request that its test has seen refused takes part for the sake of its other way.</summary>
        public bool IsLikeOriginal => !Request.IsWriter || Request.IsLikeOriginal(First) || Request.IsLikeOriginal(Second);

        public bool IsTurnedAwayAtOnce =>
            First is { Statements: [{ Request.IsUnreadable: false }], HasChangedNothing: true } && First.Status != Second.Status;

        public bool EndsWithItsOnlyEffect =>
            First is { Changes.Count: > 0, Statements: [.., var last] } && First.Effects.SequenceEqual([last]);

        /// <summary>The places whose values depend on the order show whether it reads the very rows that the other writes.</summary>
        public string Describe(Member other)
        {
            var places = new RunValues(First).ListDifferences(new RunValues(Second)).Where(place => place.Kind != PlaceKind.Data)
                .Select(place => $"{place}");
            var fields = First.Response.Except(Second.Response).Concat(Second.Response.Except(First.Response)).Select(part => part.Column);
            var common = RunValues.ListCommonValues(First, other.First);
            var dependent = string.Join('\n', places.Concat(fields).Concat(common).Distinct().Order(StringComparer.Ordinal));
            return $"{Request.Request.Route}\n{First.DescribeBehavior()}\n\n{Second.DescribeBehavior()}\n\n{dependent}";
        }
    }
}
