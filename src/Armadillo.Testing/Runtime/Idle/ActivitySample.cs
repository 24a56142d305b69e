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

    internal IReadOnlyList<string> Pending => _pending;

    internal IReadOnlyList<ActivityMark> Marks => _marks;

    /// <summary>Adds work that has begun and not ended. The system is not idle while there is any.</summary>
    /// <param name="description">For example, <c>queue orders has 2 unacknowledged messages</c>.</param>
    public void AddPending(string description)
    {
        ArgumentException.ThrowIfNullOrEmpty(description);
        _pending.Add(description);
    }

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
    /// Adds a value that also changes when the same data is written again. It restarts the quiet period too, until it has kept changing
    /// for two seconds without any progress. From then on it counts as a heartbeat.
    /// </summary>
    /// <param name="name">What it describes, for example <c>the writes to table leases</c>.</param>
    /// <param name="value">For example, a counter of writes.</param>
    public void AddWrites(string name, string value)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(value);
        _marks.Add(new ActivityMark(name, value, ActivityMarkKind.Writes));
    }

    internal void AddComputing(string application) =>
        _marks.Add(new ActivityMark($"{application} uses the CPU", "", ActivityMarkKind.Computing));
}

internal enum ActivityMarkKind
{
    Progress,
    Writes,

    /// <summary>Has no value; it is in a sample only while an application is busy.</summary>
    Computing,
}

internal sealed record ActivityMark(string Name, string Value, ActivityMarkKind Kind);
