namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>A request with what its undisturbed copies have shown.</summary>
internal sealed class ExaminedRequest
{
    private ExaminedRequest(RecordedRequest request, IReadOnlyList<CopyRun> copies)
    {
        (Request, Copies) = (request, copies);
        Access = new RequestTables(request.Original, copies);
        Kind = string.Join("\n\n", copies.Select(copy => copy.DescribeBehavior()).Prepend(request.Route));
    }

    public RecordedRequest Request { get; }

    /// <summary>Its copy, and the repetition that has followed at once; none when it has written nothing, or has no usable copy.</summary>
    public IReadOnlyList<CopyRun> Copies { get; }

    /// <summary>
    /// Is equal for requests of which one stands for the others. The repetition tells a withdrawal of the last 10 from one of 10 in 1,000.
    /// </summary>
    public string Kind { get; }

    public RequestTables Access { get; }

    /// <summary>Why a sweep of its copies says less than one of the request itself would; null when it says the same.</summary>
    public SweepGap? Gap { get; private init; }

    /// <inheritdoc cref="CopyComparison.MissingReads"/>
    public IReadOnlyList<LoggedRequest> MissingReads { get; private init; } = [];

    /// <summary>Whether it has written, and so do its copies.</summary>
    public bool IsWriter => Copies is [{ HasWritten: true }, ..];

    /// <summary>Whether it is a writer, or was left out.</summary>
    public bool MayHaveWritten => IsWriter || Gap is not null;

    public static ExaminedRequest WithoutWrite(RecordedRequest request) => new(request, []);

    public static ExaminedRequest LeftOut(RecordedRequest request, SweepGap gap) => new(request, []) { Gap = gap };

    /// <summary>Sends a writing request twice in a row, and compares the first copy with the original.</summary>
    public static async Task<ExaminedRequest> ExamineAsync(RecordedRequest request, ISweepRunner runner)
    {
        var original = request.Original;
        var copies = await SendTwiceAsync(request, runner).ConfigureAwait(false);
        if (copies[0].Status != original.Status)
        {
            return LeftOut(request, Describe(request, $"it got {original.Status}, and its copy {copies[0].Status}"));
        }

        var own = OwnStatements.OfOriginal(original, copies[0]);
        if (!own.HasEffect && !MayHaveHandedOver(request))
        {
            request.Original = own;
            return WithoutWrite(request);
        }

        copies = [.. copies.Select(copy => OwnStatements.OfCopy(copy, original))];
        if (!copies[0].HasEffect)
        {
            return LeftOut(request, Describe(request, "its copy writes nothing"));
        }

        request.Original = own;
        return await CompareWithCopiesAsync(request, copies, runner).ConfigureAwait(false);
    }

    /// <summary>Examines a request that has written only ignored data. It gets no copies unless they do the same.</summary>
    public static async Task<ExaminedRequest> ExamineForResponsesAsync(RecordedRequest request, ISweepRunner runner)
    {
        var sent = await SendTwiceAsync(request, runner).ConfigureAwait(false);
        var copies = sent.Select(copy => OwnStatements.OfCopy(copy, request.Original)).ToList();
        if (copies[0].Status != request.Original.Status || !copies[0].HasChangedOnlyIgnoredData)
        {
            return WithoutWrite(request);
        }

        return await CompareWithCopiesAsync(request, copies, runner).ConfigureAwait(false);
    }

    /// <summary>Returns whether a run has the status and the effects of the original.</summary>
    public bool IsLikeOriginal(CopyRun run)
    {
        var effects = ListRepeatedEffects().Select(effect => effect.Shape);
        return run.Status == Request.Original.Status && run.HasWritten
            && !effects.Except(run.Effects.Select(effect => effect.Shape)).Any();
    }

    /// <summary>Returns the effects that the original and its copy have in common.</summary>
    public IEnumerable<LoggedRequest> ListRepeatedEffects() =>
        Request.Original.Effects.IntersectBy(Copies.Take(1).SelectMany(copy => copy.Effects).Select(effect => effect.Shape), e => e.Shape);

    private static async Task<IReadOnlyList<CopyRun>> SendTwiceAsync(RecordedRequest request, ISweepRunner runner)
    {
        var original = request.Original;
        var copies = await runner.SendAsync(request, [request, request]).ConfigureAwait(false);
        if (copies[0].User != original.User)
        {
            request.KeepsUser = true;
            var asSameUser = await runner.SendAsync(request, [request, request]).ConfigureAwait(false);

            // A registration signs in a new user each time, and may refuse a caller who is signed in already.
            request.KeepsUser = asSameUser[0].Status == original.Status;
            copies = request.KeepsUser ? asSameUser : copies;
        }

        return copies;
    }

    private static async Task<ExaminedRequest> CompareWithCopiesAsync(
        RecordedRequest request, IReadOnlyList<CopyRun> copies, ISweepRunner runner)
    {
        var original = request.Original;
        var comparison = await CompareAsync(request, copies[0], runner).ConfigureAwait(false);
        var difference = request.KeepsUser && copies[0].User != original.User ? "its copy runs as another user" : comparison.Describe();
        difference ??= request.HasClockMoved ? "the application's TimeProvider was moved after it" : request.Blindness;
        return new ExaminedRequest(request, copies)
        {
            Gap = difference is null ? null : Describe(request, difference),
            MissingReads = comparison.MissingReads,
        };
    }

    /// <summary>A worker may have done the only write of a request that has succeeded, and remember that when its copy comes.</summary>
    private static bool MayHaveHandedOver(RecordedRequest request) => request is { IsSafeMethod: false, Original.Status: ['2' or '3', ..] }
        && request.Original.Effects.Any(effect => effect.IsBackground);

    private static async Task<CopyComparison> CompareAsync(RecordedRequest request, CopyRun copy, ISweepRunner runner)
    {
        var original = request.Original with { Statements = WithoutIgnored(request.Original) };
        var comparison = new CopyComparison(original, copy with { Statements = WithoutIgnored(copy) });
        if (comparison.HasDifference)
        {
            comparison.Add((await runner.SendAsync(request, [request]).ConfigureAwait(false))[0]);
        }

        // Two copies within one second agree in a time, and in a token that is made from it.
        if (comparison.HasDifference)
        {
            await runner.WaitForNextSecondAsync().ConfigureAwait(false);
            comparison.Add((await runner.SendAsync(request, [request]).ConfigureAwait(false))[0]);
        }

        return comparison;

        List<LoggedRequest> WithoutIgnored(RequestRun run) =>
            IgnoredWrites.Remove(run.Statements, statement => copy.IgnoredShapes.Contains(statement.Shape));
    }

    private static SweepGap Describe(RecordedRequest request, string difference) =>
        new(GapKind.Copy, request.Circumstance is { } circumstance ? $"{difference} ({circumstance})" : difference);
}
