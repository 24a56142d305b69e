namespace Armadillo.Testing.Instances;

/// <summary>What tests have changed on servers that they use in parallel.</summary>
internal sealed class SharedChanges
{
    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];

    public void Add(object test, SharedChange change)
    {
        lock (_lock)
        {
            _entries.Add(new Entry(test, change));
        }
    }

    /// <summary>
    /// Notes the end of a test, and returns the changes to undo now, the latest first. While a running test relies on its own change of
    /// the same subject, that of an ended test waits.
    /// </summary>
    public List<SharedChange> End(object test)
    {
        lock (_lock)
        {
            _entries.FindAll(entry => entry.Test == test).ForEach(entry => entry.HasEnded = true);
            var inUse = _entries.Where(entry => !entry.HasEnded && entry.Change.IsActive())
                .Select(entry => entry.Change.Subject).ToHashSet();
            var due = _entries.FindAll(entry => entry.HasEnded && !inUse.Contains(entry.Change.Subject));
            _entries.RemoveAll(due.Contains);
            return [.. due.Select(entry => entry.Change).Where(change => change.IsActive()).Reverse()];
        }
    }

    private sealed class Entry(object test, SharedChange change)
    {
        public object Test => test;

        public SharedChange Change => change;

        public bool HasEnded { get; set; }
    }
}

/// <summary>A change that one test has made to shared servers.</summary>
/// <param name="Description">The change in words.</param>
/// <param name="Subject">Equal for changes of which one overwrites another.</param>
/// <param name="IsActive">Returns false once the test has undone the change itself.</param>
/// <param name="UndoAsync">Undoes it; null when only a reset can.</param>
internal sealed record SharedChange(string Description, string Subject, Func<bool> IsActive, Func<CancellationToken, Task>? UndoAsync);
