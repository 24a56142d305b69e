using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Runs;

/// <summary>
/// The fixtures that were created outside of any run, as in <c>[AssemblyInitialize]</c>. They join the run that begins next. The list is
/// static because such code has no way to a service container.
/// </summary>
internal static class EarlyFixtures
{
    private static readonly ConditionalWeakTable<ITopologyFixture, Action> _joins = [];

    public static IEnumerable<ITopologyFixture> All => _joins.Select(entry => entry.Key);

    /// <param name="fixture">The fixture.</param>
    /// <param name="join">Registers it with <see cref="AssemblyRun.Current"/>.</param>
    public static void Add(ITopologyFixture fixture, Action join) => _joins.TryAdd(fixture, join);

    public static void MoveTo(AssemblyRun run)
    {
        using var entered = run.Enter();
        foreach (var (fixture, join) in _joins.ToList())
        {
            _joins.Remove(fixture);
            join();
        }
    }
}
