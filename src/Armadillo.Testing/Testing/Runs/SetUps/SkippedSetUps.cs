using System.Collections.Concurrent;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Fails the tests of a class when the same set-up has written for one class and nothing for another, as it does behind a static flag. The
/// data of a set-up belongs to its class, so the second class lacks it.
/// </summary>
/// <remarks>
/// <para>That also holds across pooled or private servers, and for the inherited class hooks of MSTest and TUnit.</para>
/// <para>
/// The library compares declarations, and does not read the code. Two classes have different set-ups if they differ in their overrides, in
/// the values that they pass to the base constructor, or in attributes or interfaces of your own. A base set-up that tells classes apart
/// only by their name, or by a property that the constructor sets, counts as the same for all. If it writes nothing for some of them, give
/// each class its own set-up method or an override.
/// </para>
/// <para>A flag goes unnoticed between set-ups that differ, and in a set-up that also writes something else each time.</para>
/// </remarks>
internal sealed class SkippedSetUps
{
    /// <summary>The first set-up of each kind that has written something, and the first that has not.</summary>
    private readonly ConcurrentDictionary<(string Kind, bool HasWritten), Outcome> _outcomes = [];

    /// <summary>Checks a set-up and those around it. Of two parallel classes, either one may begin its tests first.</summary>
    /// <param name="setUp">The set-up of a class.</param>
    /// <param name="testBeds">The servers of its tests.</param>
    /// <exception cref="InvalidOperationException">One class lacks the data of its set-up; the message has the line to write.</exception>
    public void ThrowIfSkipped(SetUp setUp, IReadOnlyList<TestBed> testBeds)
    {
        var kind = string.Join(' ', testBeds.Select(testBed => testBed.FixtureType.FullName).Order(StringComparer.Ordinal));
        foreach (var current in setUp.Chain.Where(other => other.HasCode))
        {
            // The same code may have nothing to write on top of other data.
            kind += $"\n\n{current.Code}";
            if (!testBeds.All(testBed => AreWritesKnown(current, testBed)))
            {
                return;
            }

            var own = Describe(current, testBeds);
            _outcomes.TryAdd((kind, own.HasWritten), own);
            if (_outcomes.TryGetValue((kind, !own.HasWritten), out var other))
            {
                ThrowIfSkipped(writer: own.HasWritten ? own : other, idle: own.HasWritten ? other : own);
            }
        }
    }

    private static void ThrowIfSkipped(Outcome writer, Outcome idle)
    {
        // A running application may have written by itself, so only the set-up's own call shows that it has done more.
        if (!writer.BeganBesideApplication || (writer.HasAskedForServers && !idle.HasAskedForServers))
        {
            throw new InvalidOperationException(SetUpAdvice.Skipped(writer.Name, idle.Name));
        }
    }

    private static bool AreWritesKnown(SetUp setUp, TestBed testBed) => setUp.Servers.Find(testBed) is { } lease
        ? lease is { Mode: not ClassSetUpMode.Shared, Doubt: null, Failure: null, WasInterrupted: false, LeakedServer: null }
            && Array.TrueForAll(lease.Saves, save => save.IsProven)
        : !setUp.HasUsed(testBed.Topology);

    private static Outcome Describe(SetUp setUp, IReadOnlyList<TestBed> testBeds)
    {
        var written = testBeds.Select(setUp.Servers.Find).OfType<SetUpLease>().Where(lease => lease.HasOwnWrites).ToList();
        return new Outcome(setUp.Name, HasWritten: written.Count > 0)
        {
            BeganBesideApplication = written.TrueForAll(lease => lease.BeganBesideApplication),
            HasAskedForServers = testBeds.Any(testBed => setUp.HasUsed(testBed.Topology)),
        };
    }

    private sealed record Outcome(string Name, bool HasWritten)
    {
        public bool BeganBesideApplication { get; init; }

        public bool HasAskedForServers { get; init; }
    }
}
