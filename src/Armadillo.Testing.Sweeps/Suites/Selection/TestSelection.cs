using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Examines each request of one test and each pair of them, and has those swept that are of a new kind.</summary>
/// <param name="selection">What earlier tests have swept.</param>
/// <param name="test">The test.</param>
/// <param name="runner">Does the work.</param>
/// <remarks>
/// <para>
/// Of several equivalent requests or pairs, only one is swept. Two requests are equivalent if they have the same route, send the same
/// statements with the same outcomes, and change the same columns, also when they are repeated. So a withdrawal of the last 10 is not
/// equivalent to a withdrawal of 10 from 1,000. The order of the tests only decides which of them is swept, and so which test fails.
/// </para>
/// <para>
/// With <c>races</c>, a request that writes runs against itself, in the orders with one preemption and in five free runs. With
/// <c>lost-responses</c>, the connection breaks at each of its writes.
/// </para>
/// <para>
/// With <c>races</c>, two requests of one test also run against each other if one writes a table, or a group of keys, that the other uses.
/// The second may be a <c>GET</c> that fills a cache, or a refused request that would have written if it had come first. The race starts
/// from the data before the earlier request, or else before the later one. Both requests must be able to write from that data, and to
/// overlap. If neither state allows that, the pair is not raced. If a test sends many equivalent pairs, only the first 50 are examined.
/// </para>
/// <para>
/// A request that only reads is raced against the writing requests of its test, if it could see a mix of old and new data. For that, the
/// reader must read the data in two statements, or the writer must write it in two separate steps. Only the tables that the reader's
/// statements name count, so a view or a cache in memory hides the conflict. Such a pair appears in the report only if it has a finding or
/// has passed completely. A request that writes only what <c>SweepIgnore</c> names counts as a reader, unless it also writes other columns
/// back unchanged.
/// </para>
/// <para>Once a replay has never responded, its route gets no more replays.</para>
/// </remarks>
internal sealed class TestSelection(SweepSelection selection, TestIdentity test, ISweepRunner runner)
{
    /// <summary>A test that arranges its data with a loop of requests has too many pairs of the same two kinds to examine all.</summary>
    public const int MaxPairsOfTwoKinds = 50;

    public const string TimeWasKept = "the rest of SweepTimeLimit was kept for the routes that had no sweep yet";

    /// <summary>The requests so far that may race: those that have written, those that might from other data, and readers.</summary>
    private readonly List<ExaminedRequest> _candidates = [];

    /// <summary>The requests of other shards that no row of this shard has needed so far, in the order in which they were sent.</summary>
    private readonly List<RecordedRequest> _deferred = [];

    private readonly Dictionary<(string Earlier, string Later), int> _pairCounts = [];

    /// <summary>The readers that have met each writer. A test that polls sends the same one many times.</summary>
    private readonly HashSet<(ExaminedRequest Writer, string Fingerprint, int StatementCount)> _readings = [];

    public List<RouteSweep> Findings { get; } = [];

    /// <summary>Whether a further request may be paired with an earlier one.</summary>
    public bool HasWriters => _candidates.Exists(candidate => candidate.MayHaveWritten)
        || _deferred.Exists(request => request.Original.HasEffect);

    private SuiteLedger Ledger => selection.Ledger;

    private bool SweepsRaces => Ledger.Sweeps.Contains(SweepKinds.Races);

    /// <summary>Takes further requests of the test, in the order in which they were sent.</summary>
    public async Task AddAsync(IEnumerable<RecordedRequest> requests)
    {
        var pairs = new List<(ExaminedRequest Earlier, ExaminedRequest Later)>();
        foreach (var request in requests)
        {
            var isOwn = Ledger.Shard.Owns(request.Route);
            if (!isOwn)
            {
                Ledger.AddOfOtherShard(request);
                if (!_candidates.Exists(earlier => MayRaceInThisShard(earlier.Request, request)))
                {
                    _deferred.Add(request);
                    continue;
                }
            }

            await ExamineDeferredAsync(request).ConfigureAwait(false);
            var timeBefore = runner.TimeLeft;
            var examined = await ExamineAsync(request).ConfigureAwait(false);
            if (isOwn)
            {
                await SweepAloneAsync(examined).ConfigureAwait(false);
            }

            if (isOwn && examined.IsWriter && timeBefore - runner.TimeLeft is { } time)
            {
                selection.AddTime(request.Route, time);
            }

            if (IsCandidate(examined))
            {
                // The nearest come first, because little else has changed between them.
                pairs.AddRange(Enumerable.Reverse(_candidates).Where(earlier => MayRace(earlier, examined)).Select(one => (one, examined)));
                _candidates.Add(examined);
            }
        }

        // Single requests go first for the sake of the time limit. Readers go last, because their copies may fill a cache in memory.
        foreach (var (earlier, later) in pairs.OrderBy(pair => pair.Earlier.Request.OnlyReads || pair.Later.Request.OnlyReads))
        {
            await SweepAndListAsync(earlier, later).ConfigureAwait(false);
        }
    }

    /// <summary>Accounts for requests that cannot be examined.</summary>
    public void LeaveOut(IEnumerable<RecordedRequest> requests, string reason)
    {
        foreach (var request in requests)
        {
            if (request.OnlyReads)
            {
                AddWithoutWrite(request);
            }
            else
            {
                Ledger.AddLeftOut(request.Route, HideSecrets(new SweepGap(GapKind.Request, reason)), test, request.Original.HasEffect);
            }
        }
    }

    /// <summary>Forgets requests that can no longer be sent, because their application has stopped.</summary>
    public void Remove(Predicate<RecordedRequest> isGone)
    {
        _candidates.RemoveAll(candidate => isGone(candidate.Request));
        _deferred.RemoveAll(isGone);
    }

    private static bool MayBePaired(RecordedRequest request) => request is { Original.HasEffect: true } or { Obstacle: null };

    private static List<string> ListRoutes(IEnumerable<ExaminedRequest> requests) =>
        [.. requests.Select(examined => examined.Request.Route).Order(StringComparer.Ordinal)];

    /// <summary>Returns why the race of a pair says less about one of its requests than a race of the originals would.</summary>
    private static IEnumerable<SweepGap> ListGapsInPair(ExaminedRequest request, ExaminedRequest other)
    {
        var route = request.Request.Route;
        if (request.Gap is { } gap)
        {
            yield return new SweepGap(gap.Kind, $"{route}: {gap.Text}");
        }
        else if (request.MissingReads.FirstOrDefault(read => CopyComparison.MayRead(read, other.Access.Writes)) is { } missing)
        {
            yield return new SweepGap(GapKind.Copy, $"{route}: its copy does not send {missing.Name}");
        }
    }

    private bool IsCandidate(ExaminedRequest examined) =>
        SweepsRaces && (examined.MayHaveWritten || examined.Request.Obstacle is null);

    /// <summary>Only their copies show whether two requests conflict, because a trigger or a cascade may write further tables.</summary>
    private bool MayRaceInThisShard(RecordedRequest one, RecordedRequest other) =>
        SweepsRaces && MayBePaired(one) && MayBePaired(other) && Ledger.Shard.Owns(one.Route, other.Route);

    /// <summary>Examines the earlier requests of other shards that a request needs.</summary>
    private async Task ExamineDeferredAsync(RecordedRequest later)
    {
        // A request that is sent again to restore the data must run as the user that its examination chooses.
        var needsAll = _candidates.Select(candidate => candidate.Request).Concat(_deferred).Append(later)
            .Any(request => request.NeedsEarlierRequests);
        foreach (var request in _deferred.FindAll(earlier => needsAll || MayRaceInThisShard(earlier, later)))
        {
            _deferred.Remove(request);
            var examined = await ExamineAsync(request).ConfigureAwait(false);
            if (IsCandidate(examined))
            {
                _candidates.Add(examined);
            }
        }
    }

    private async Task<ExaminedRequest> ExamineAsync(RecordedRequest request)
    {
        if (!request.Original.HasEffect)
        {
            return ExaminedRequest.WithoutWrite(request);
        }

        if (request.Obstacle is { } obstacle)
        {
            return ExaminedRequest.LeftOut(request, new SweepGap(GapKind.Request, obstacle));
        }

        if (FindReasonToStop(request) is { } gap)
        {
            return ExaminedRequest.LeftOut(request, gap);
        }

        try
        {
            return await ExaminedRequest.ExamineAsync(request, runner).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // The test may have left a fault or a disposed service behind, and the other requests are still worth sweeping.
            return ExaminedRequest.LeftOut(request, NoteFailure(e));
        }
    }

    private async Task SweepAloneAsync(ExaminedRequest examined)
    {
        var request = examined.Request;
        try
        {
            // In pairs, such a request remains a reader.
            if (request is { Original.HasOnlyIgnoredWrites: true, Obstacle: null })
            {
                examined = FindReasonToStop(request) is { } stop
                    ? ExaminedRequest.LeftOut(request, stop)
                    : await ExaminedRequest.ExamineForResponsesAsync(request, runner).ConfigureAwait(false);
            }

            request.IsSweptForResponses = examined.Copies is [{ HasChangedOnlyIgnoredData: true }, ..];
            var hasWork = request.IsSweptForResponses || (examined.IsWriter && !examined.Copies.All(copy => copy.HasChangedNothing));
            var hasVerdict = hasWork && await selection
                .SweepOnceAsync(examined.Kind, () => SweepAsync(Ledger.Sweeps, request, [examined], examined.Copies[0], isOptional: false))
                .ConfigureAwait(false);
            if (examined.Gap is { } gap)
            {
                Ledger.AddLeftOut(request.Route, HideSecrets(gap), test, request.Original.HasEffect);
            }
            else if (hasWork)
            {
                Ledger.AddSwept(hasVerdict);
            }
            else
            {
                AddWithoutWrite(request);
            }
        }
        catch (Exception e)
        {
            Ledger.AddLeftOut(request.Route, HideSecrets(NoteFailure(e)), test, request.Original.HasEffect);
        }
    }

    private void AddWithoutWrite(RecordedRequest request)
    {
        var original = request.Original;
        if (request.OnlyReads)
        {
            Ledger.AddWithoutWrite(request.Route, original.Status);
        }
        else if (original.Status == "202")
        {
            // The status promises work that comes later.
            Ledger.AddLeftOut(request.Route, new SweepGap(GapKind.Request, "it got 202, and wrote nothing before it responded"), test);
        }
        else if (original.Effects.Any())
        {
            Ledger.AddWithoutChange(request.Route);
        }
        else if (original is { HasIgnoredWrites: true, Status: ['2' or '3', ..] })
        {
            Ledger.AddWithIgnoredWrites(request.Route);
        }
        else if (original is { HousekeepingEffects.Count: > 0, Status: ['2' or '3', ..] })
        {
            Ledger.AddLikeHousekeeping(request.Route);
        }
        else
        {
            Ledger.AddWithoutWrite(request.Route, original.Status);
        }
    }

    /// <summary>The race of a request with its copy stands for two equal requests.</summary>
    private bool MayRace(ExaminedRequest earlier, ExaminedRequest later) =>
        (earlier.MayHaveWritten || later.MayHaveWritten) && Ledger.Shard.Owns(earlier.Request.Route, later.Request.Route)
        && earlier.Request.Fingerprint != later.Request.Fingerprint && earlier.Access.ConflictsWith(later.Access);

    private async Task SweepAndListAsync(ExaminedRequest earlier, ExaminedRequest later)
    {
        // Only a request that has written has saved the data before it.
        var (writer, other) = earlier.MayHaveWritten ? (earlier, later) : (later, earlier);
        if (other.Request.OnlyReads && !NeedsCopies(other.Request, writer))
        {
            return;
        }

        List<SweepGap> gaps;
        try
        {
            gaps = await SweepPairAsync(writer, other).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            gaps = [NoteFailure(e)];
        }

        // Most readers race with nothing, so one that was not examined gets no row.
        if (!other.Request.OnlyReads)
        {
            gaps.ForEach(gap => Ledger.Add(RouteSweep.LeftOut(ListRoutes([earlier, later]), HideSecrets(gap)) with { Test = test }));
        }
    }

    private bool NeedsCopies(RecordedRequest reader, ExaminedRequest writer) => ReaderEvidence.IsWorthCopies(reader.Original, writer)
        && _readings.Add((writer, reader.Fingerprint, reader.Original.Statements.Count));

    /// <returns>What the race leaves out, or why there is none.</returns>
    private async Task<List<SweepGap>> SweepPairAsync(ExaminedRequest earlier, ExaminedRequest later)
    {
        List<SweepGap> gaps = [.. ListGapsInPair(earlier, later), .. ListGapsInPair(later, earlier)];
        if (!earlier.IsWriter || (!later.IsWriter && later.Gap is not null))
        {
            return gaps;
        }

        if ((FindReasonToStop(earlier.Request) ?? FindReasonToStop(later.Request)) is { } stop)
        {
            return [stop];
        }

        var kinds = (earlier.Kind, later.Kind);
        _pairCounts[kinds] = _pairCounts.GetValueOrDefault(kinds) + 1;
        if (_pairCounts[kinds] > MaxPairsOfTwoKinds)
        {
            return [new SweepGap(GapKind.Request, $"a test has more than {MaxPairsOfTwoKinds} such pairs, and only so many were examined")];
        }

        if (await RequestPair.TryAsync(earlier, later, runner).ConfigureAwait(false) is not { } pair)
        {
            return [];
        }

        if (!pair.IsLikeOriginals)
        {
            const string Unlike = "they cannot race: from the same data, one no longer does what it did in the test";
            return pair.HasReader ? [] : [new SweepGap(GapKind.Request, Unlike)];
        }

        var isOptional = pair.HasReader || later.Request.OnlyReads;
        var kind = $"{isOptional} {pair.Kind}";
        if (runner.TimeLeft is { } left && !selection.HasSwept(kind) && left < selection.TimeForOtherRoutes)
        {
            return isOptional ? [] : [new SweepGap(GapKind.TimeLimit, TimeWasKept)];
        }

        await selection
            .SweepOnceAsync(kind, () => SweepAsync([SweepKinds.Races], pair.Origin, pair.Requests, pair.FirstRuns[0], isOptional))
            .ConfigureAwait(false);
        return isOptional ? [] : gaps;
    }

    /// <param name="kinds">The sweeps.</param>
    /// <param name="origin">The request whose data each run begins with.</param>
    /// <param name="requests">One request, or a pair.</param>
    /// <param name="before">What the first of them has done from that data before the sweeps.</param>
    /// <param name="isOptional">Whether a sweep that has found nothing is listed only if it is complete, so that it lowers no row.</param>
    /// <returns>Whether each sweep has come to a verdict.</returns>
    private async Task<bool> SweepAsync(
        IEnumerable<string> kinds, RecordedRequest origin, IReadOnlyList<ExaminedRequest> requests, CopyRun before, bool isOptional)
    {
        var recorded = requests.Select(examined => examined.Request).ToList();
        var hasVerdict = true;
        selection.Publisher?.ShowProgress(recorded.Select(request => request.Route));
        foreach (var kind in kinds)
        {
            var sweeps = await runner.SweepAsync(kind, origin, recorded).ConfigureAwait(false);
            if (sweeps is [{ HasPassed: true } pass])
            {
                var after = (await runner.SendAsync(origin, [recorded[0]]).ConfigureAwait(false))[0];
                sweeps = [PassEvidence.Check(pass, requests, before, after)];
            }

            var results = sweeps
                .Where(sweep => !isOptional || sweep is { Verdict: < RouteVerdict.Passed } or { HasPassed: true, Gaps: [] })
                .Select(sweep => sweep with { Test = test, IsOfShard = !Ledger.Shard.IsWhole, Gaps = [.. sweep.Gaps.Select(HideSecrets)] })
                .ToList();
            results.ForEach(Ledger.Add);
            Findings.AddRange(results.Where(sweep => sweep is { IsFinding: true, IsWarning: false }));
            hasVerdict &= results.TrueForAll(sweep => sweep.Verdict != RouteVerdict.NotSwept);
            await (selection.Publisher?.SaveAsync(results) ?? Task.CompletedTask).ConfigureAwait(false);
        }

        return hasVerdict;
    }

    private SweepGap? FindReasonToStop(RecordedRequest request)
    {
        if (selection.SilentRoutes.Contains(request.Route))
        {
            return new SweepGap(GapKind.Request, SilentCopyException.Reason);
        }

        return runner.IsOutOfTime ? new SweepGap(GapKind.TimeLimit, "SweepTimeLimit had passed") : null;
    }

    private SweepGap NoteFailure(Exception failure)
    {
        if (failure is SilentCopyException silent)
        {
            selection.SilentRoutes.Add(silent.Route);
        }

        return new SweepGap(GapKind.Request, failure.GetFirstLine());
    }

    private SweepGap HideSecrets(SweepGap gap) => new(gap.Kind, runner.HideSecrets(gap.Observation));
}
