using System.Diagnostics;
using Armadillo.Testing.Hints;

namespace Armadillo.Testing.TestBeds;

/// <summary>Measures how long a run has waited for topologies that were equal to an earlier one, but were not shared.</summary>
internal sealed class EqualStarts
{
    /// <summary>The comparison of two fixtures takes time too.</summary>
    private static readonly TimeSpan _minStartTime = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly List<Group> _groups = [];

    /// <summary>Adds a start that has just ended.</summary>
    /// <param name="identity">Describes its fixture.</param>
    /// <param name="isReset">Whether a reset follows each test.</param>
    /// <param name="begin">The timestamp at which the fixture began to wait.</param>
    /// <param name="end">The timestamp of the end.</param>
    public void Add(Lazy<FixtureIdentity> identity, bool isReset, long begin, long end)
    {
        if (Stopwatch.GetElapsedTime(begin, end) < _minStartTime || identity.Value.Obstacle is not null)
        {
            return;
        }

        lock (_lock)
        {
            if (_groups.Find(other => identity.Value.IsInPoolOf(other.Identity)) is not { } group)
            {
                _groups.Add(new Group(identity.Value, TimeLoss.OfEqualStarts(isReset)) { End = end });
                return;
            }

            // Parallel starts count once.
            group.Time += Stopwatch.GetElapsedTime(Math.Min(Math.Max(begin, group.End), end), end);
            group.End = Math.Max(group.End, end);
            group.Count++;
        }
    }

    /// <summary>Returns for each kind of fixture how many topologies have started, and the time of all but the first.</summary>
    public List<(string Fixture, TimeLoss Loss, int Count, TimeSpan Time)> List()
    {
        lock (_lock)
        {
            return _groups.ConvertAll(group => (group.Identity.FixtureType.Name, group.Loss, group.Count, group.Time));
        }
    }

    private sealed record Group(FixtureIdentity Identity, TimeLoss Loss)
    {
        public int Count { get; set; } = 1;

        public TimeSpan Time { get; set; }

        public long End { get; set; }
    }
}
