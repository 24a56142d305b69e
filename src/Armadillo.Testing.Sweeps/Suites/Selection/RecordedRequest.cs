namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>What one request has done when it was sent, by its test or as a copy.</summary>
/// <param name="Status">What its caller got, for example <c>204</c>.</param>
/// <param name="User">The claims of its user.</param>
/// <param name="Statements">What the application has sent to the servers meanwhile, without the housekeeping.</param>
internal record RequestRun(string Status, string User, IReadOnlyList<LoggedRequest> Statements)
{
    /// <summary>The effects that were left out of the statements, because the idle system has them too.</summary>
    public IReadOnlyList<LoggedRequest> HousekeepingEffects { get; init; } = [];

    /// <summary>Whether effects were left out of the statements, because the setting <c>SweepIgnore</c> covers them.</summary>
    public bool HasIgnoredWrites { get; init; }

    /// <summary>Whether it has succeeded, and has had no effects but ignored ones.</summary>
    public bool HasOnlyIgnoredWrites => HasIgnoredWrites && !HasEffect && Status is ['2' or '3', ..];

    /// <summary>Whether it is swept by itself, for its data or only for its responses.</summary>
    public bool NeedsSweep => HasEffect || HasOnlyIgnoredWrites;

    /// <summary>A digest of each column before it. It is empty when checkpoints guarantee the same data.</summary>
    public IReadOnlyDictionary<DataColumn, string> DataBefore { get; init; } = new Dictionary<DataColumn, string>();

    /// <summary>On a connection that cannot be read, every statement counts as an effect.</summary>
    public bool HasEffect => Statements.Any(statement => statement.HasEffect);

    /// <summary>The statements that could be read and have had an effect.</summary>
    public IEnumerable<LoggedRequest> Effects =>
        Statements.Where(statement => statement is { HasEffect: true, Request.IsUnreadable: false });
}

/// <summary>A column of a table.</summary>
/// <param name="Source">Tells the table from others with its name.</param>
/// <param name="Table">The name of the table.</param>
/// <param name="Name">The name of the column.</param>
internal sealed record DataColumn(string Source, string Table, string Name);

/// <summary>A request of a test, as plain data.</summary>
/// <param name="route">The name of its handler.</param>
/// <param name="original">What it has done.</param>
internal class RecordedRequest(string route, RequestRun original)
{
    public string Route => route;

    /// <summary>What it has done. Its examination removes the statements that turn out not to be its own.</summary>
    public RequestRun Original { get; set; } = original;

    /// <summary>Is equal for requests of one user with the same address, headers and body.</summary>
    public required string Fingerprint { get; init; }

    /// <summary>Whether its method is one that should not write, such as <c>GET</c>.</summary>
    public bool IsSafeMethod { get; init; }

    /// <summary>Whether it might write from other data. A link that confirms something is a <c>GET</c>, and may be refused too.</summary>
    public bool MayWrite => !IsSafeMethod || Original.Status is ['4', _, _];

    /// <summary>Whether it is kept only to race against the writers of what it reads.</summary>
    public bool OnlyReads => !MayWrite && !Original.HasEffect;

    /// <summary>Why it cannot be sent again from the data before it; null when it can.</summary>
    public string? Obstacle { get; init; }

    /// <summary>What else was observed that a difference between it and its copy should mention; null for nothing.</summary>
    public string? Circumstance { get; init; }

    /// <summary>Why some of its statements may not have been seen; null when all were.</summary>
    public string? Blindness { get; init; }

    /// <summary>Whether its copies run as its user, because the application would sign in another by now.</summary>
    public bool KeepsUser { get; set; }

    /// <summary>Whether its copies write only ignored data, so that their responses are all that a sweep can compare.</summary>
    public bool IsSweptForResponses { get; set; }

    /// <summary>Whether its test has moved the application's clock after it, so that a copy may decide otherwise.</summary>
    public virtual bool HasClockMoved => false;

    /// <summary>Whether the data before it is restored by sending the earlier requests of its test again.</summary>
    public virtual bool NeedsEarlierRequests => false;
}
