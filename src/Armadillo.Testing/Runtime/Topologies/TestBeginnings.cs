using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.Topologies;

/// <summary>Remembers where the tests of a topology begin in its records. Safe for use from several threads.</summary>
internal sealed class TestBeginnings
{
    private readonly Lock _lock = new();
    private TestBeginning? _first;
    private TestBeginning? _last;

    /// <summary>Notes the beginning of a test.</summary>
    /// <returns>The tests that its failure bundle leaves out; null for none.</returns>
    public EarlierTests? Add(TestBeginning beginning)
    {
        lock (_lock)
        {
            var previous = _last;
            (_first, _last) = (_first ?? beginning, beginning);
            return previous is null || previous == _first ? null : new EarlierTests(_first, previous);
        }
    }
}

/// <summary>How much a topology had recorded when a test began.</summary>
internal sealed record TestBeginning(DateTimeOffset Time, int EventCount, long RequestCount, IReadOnlyDictionary<Instance, LogMark> Logs);

/// <summary>
/// The records between the start of a topology and the predecessor of a failed test. With them, the bundles of a run would grow with the
/// square of its failures.
/// </summary>
/// <param name="First">The first test of the topology.</param>
/// <param name="Previous">The predecessor.</param>
internal sealed record EarlierTests(TestBeginning First, TestBeginning Previous)
{
    public bool Contains(DateTimeOffset time) => time > First.Time && time < Previous.Time;

    public bool Contains(ServerRequest request) => request.Number > First.RequestCount && request.Number <= Previous.RequestCount;

    public IEnumerable<LifecycleEvent> RemoveFrom(IReadOnlyList<LifecycleEvent> events) =>
        Enumerable.Range(0, Math.Min(First.EventCount, Previous.EventCount))
            .Concat(Enumerable.Range(Previous.EventCount, events.Count - Previous.EventCount)).Select(index => events[index]);

    /// <summary>Returns their part of the logs of an instance. It is empty if the instance was added later.</summary>
    public (LogMark Start, LogMark End) FindLogs(Instance instance) =>
        (First.Logs.GetValueOrDefault(instance), Previous.Logs.GetValueOrDefault(instance));
}
