namespace Armadillo.Testing.Idle;

/// <summary>What the clients of one server are doing at one moment. Samples are compared to find out when a system is idle.</summary>
public sealed class ActivitySample
{
    private readonly List<string> _pending = [];
    private readonly List<ActivityMark> _marks = [];

    internal ActivitySample()
    {
    }

    /// <summary>
    /// Whether a client other than this library is connected. The baseline is captured without a wait when nothing could be at work.
    /// </summary>
    public bool HasClients { get; set; }

    /// <summary>Whether the probe has failed.</summary>
    internal bool IsUnreadable { get; init; }

    internal IReadOnlyList<string> Pending => _pending;

    internal IReadOnlyList<ActivityMark> Marks => _marks;

    internal List<ActivitySize> Sizes { get; } = [];

    /// <summary>Describes writes that have not been committed; null for none.</summary>
    internal string? PendingWrites { get; private set; }

    /// <summary>How long an application has waited for a CPU since the previous sample.</summary>
    internal TimeSpan CpuWait { get; set; }

    /// <summary>The open transactions that are no work in progress, because a sweep has cut off their clients.</summary>
    internal IReadOnlyList<string> InterruptedTransactions { get; set; } = [];

    /// <summary>Adds work that has begun and not ended. The system is not idle while there is any.</summary>
    /// <param name="description">For example, <c>queue orders has 2 unacknowledged messages</c>.</param>
    public void AddPending(string description)
    {
        ArgumentException.ThrowIfNullOrEmpty(description);
        _pending.Add(description.ReplaceLineEndings(" "));
    }

    /// <summary>Does the same for writes that have not been committed. No baseline is captured while a seed keeps such work open.</summary>
    /// <param name="description">For example, <c>a transaction is open in database shop</c>.</param>
    public void AddPendingWrites(string description)
    {
        AddPending(description);
        PendingWrites = _pending[^1];
    }

    /// <summary>
    /// Adds an open transaction that outlives connections. The system is not idle while there is one, unless a sweep has broken the
    /// connection of its last request.
    /// </summary>
    /// <param name="id">The <c>TransactionId</c> that the kit's protocol reader gives the requests of the transaction.</param>
    public void AddOpenTransaction(string id) => AddPendingWrites(DescribeTransaction(id));

    /// <summary>
    /// Adds a value that changes when work gets done, and that a heartbeat leaves alone. Each new value restarts the quiet period.
    /// </summary>
    /// <param name="name">What it describes, for example <c>the rows of table orders</c>.</param>
    /// <param name="value">For example, the number of rows, and the number of different rows that were written during this wait.</param>
    public void AddProgress(string name, string value)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(value);
        _marks.Add(new ActivityMark(name, value, ActivityMarkKind.Progress));
    }

    /// <summary>
    /// Adds a number that a seed keeps raising, and that stays low when rows come and go. No baseline is captured while it grows.
    /// </summary>
    /// <param name="name">What it describes, for example <c>table orders</c>.</param>
    /// <param name="count">For example, the number of rows that were written during this wait, and still exist.</param>
    /// <param name="exclusion">The entry of <c>ExcludeFromReset</c> that would hide it; null when there is none.</param>
    public void AddSize(string name, long count, string? exclusion)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        Sizes.Add(new ActivitySize(name, count, exclusion));
    }

    /// <summary>
    /// Adds a value that also changes when the same data is written again. It restarts the quiet period too, unless it kept changing
    /// without any progress before the baseline, and so is a heartbeat. Prefer <see cref="AddRecurring"/>, which tells rows apart.
    /// </summary>
    /// <param name="name">What it describes, for example <c>the writes to table leases</c>.</param>
    /// <param name="value">For example, a counter of writes.</param>
    public void AddWrites(string name, string value)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(value);
        _marks.Add(new ActivityMark(name, value, ActivityMarkKind.Writes));
    }

    /// <summary>
    /// Adds something that has happened since the previous sample or is going on, and that an application may also do without being
    /// asked. It restarts the quiet period, unless it kept recurring without any progress before the baseline, and so is a heartbeat.
    /// </summary>
    /// <param name="description">Identifies it as exactly as possible, for example <c>row (7) of table leases was written</c>.</param>
    /// <param name="exclusion">The entry of <c>ExcludeFromReset</c> that a timeout should advise, for example <c>leases</c>.</param>
    public void AddRecurring(string description, string? exclusion)
    {
        ArgumentException.ThrowIfNullOrEmpty(description);
        _marks.Add(new ActivityMark(description, "", ActivityMarkKind.Recurring) { Exclusion = exclusion });
    }

    /// <summary>Adds the connections of clients. Changes restart the quiet period until two seconds pass without progress.</summary>
    /// <param name="value">For example, their sorted IDs.</param>
    public void AddConnections(string value)
    {
        ArgumentNullException.ThrowIfNull(value);
        _marks.Add(new ActivityMark("the connections", value, ActivityMarkKind.Connections));
    }

    internal void AddComputing(string application) =>
        _marks.Add(new ActivityMark($"{application} uses the CPU", "", ActivityMarkKind.Computing));

    internal void AddTraffic(string description) => _marks.Add(new ActivityMark(description, "", ActivityMarkKind.Traffic));

    internal void RemoveTransaction(string id) => _pending.Remove(DescribeTransaction(id));

    private static string DescribeTransaction(string id) => $"transaction {id} is open";
}

internal enum ActivityMarkKind
{
    Progress,
    Writes,
    Connections,

    /// <summary>Has no value; it is in each sample that has seen it.</summary>
    Recurring,

    /// <summary>Like <see cref="Recurring"/>, for a request to a server without a kit.</summary>
    Traffic,

    /// <summary>Has no value; it is in a sample only while an application is busy.</summary>
    Computing,
}

internal sealed record ActivitySize(string Name, long Count, string? Exclusion);

internal sealed record ActivityMark(string Name, string Value, ActivityMarkKind Kind)
{
    public string? Exclusion { get; init; }
}
