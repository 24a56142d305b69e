namespace Armadillo.Testing.Sweeps;

/// <summary>What a sweep has left out.</summary>
internal enum GapKind
{
    /// <summary>What the actions write, send or return, and what was not read or compared.</summary>
    Data,

    /// <summary>Data that outlives the reset between two runs.</summary>
    Leftovers,

    /// <summary>Traffic that was not seen, or could not be read.</summary>
    Traffic,

    /// <summary>Orders of a race that were not tried.</summary>
    Orders,

    /// <summary>Points that were not tried or not judged.</summary>
    Points,

    /// <summary>A run that was judged although an action or the system had not come to an end.</summary>
    UnfinishedRun,

    /// <summary>Effects that are not in every run of the action, or also happen without it.</summary>
    IrregularWork,

    /// <summary>In a suite: an endpoint that got no writing request.</summary>
    Endpoint,

    /// <summary>In a suite: a request or a pair that was not swept.</summary>
    Request,

    /// <summary>In a suite: a request or a pair for which the setting <c>SweepTimeLimit</c> has left no time.</summary>
    TimeLimit,

    /// <summary>In a suite: a copy that does not do what its original did.</summary>
    Copy,
}

/// <summary>One thing that a sweep could not see, try or compare.</summary>
/// <param name="Kind">What is missing.</param>
/// <param name="Text">Describes it for the summary of the sweep, after <c>Not covered:</c>.</param>
internal sealed record SweepGap(GapKind Kind, string Text)
{
    public const string UseInvariant = "use an invariant";

    /// <summary>Describes it in one line that is the same in every run, and names no option of a sweep. Default: the text.</summary>
    public string Observation { get => field ?? Text; init; }

    /// <summary>The table whose rows are irregular; null for other gaps.</summary>
    public string? Table { get; init; }

    /// <summary>Whether a bug in what the actions do could hide in it.</summary>
    public bool IsBlindSpot => Kind == GapKind.Data || Table is not null;

    /// <summary>Whether a blind spot fails no sweep, because it is a credential or an id, or may not be the actions' work.</summary>
    public bool IsHarmless { get; init; }

    /// <summary>The entries of the option <c>Ignore</c> that accept it. Default: the observation of a blind spot.</summary>
    public IReadOnlyList<string> Subjects { get => field ?? (IsBlindSpot ? [Observation] : []); init; }

    /// <summary>How a test closes another gap that may hide a bug, in whole sentences; null for a gap that fails no sweep.</summary>
    public string? Advice { get; init; }

    /// <summary>How a test removes a blind spot.</summary>
    public string Remedy { get; init; } = UseInvariant;
}
