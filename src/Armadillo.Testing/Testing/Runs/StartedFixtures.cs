using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Finds the fixtures that a test or a set-up has started and left running. A start inside a <see cref="Lazy{T}"/> or behind a static flag
/// declares the fixture only for the first caller, although later tests use the saved address.
/// </summary>
internal sealed class StartedFixtures
{
    private readonly ConcurrentDictionary<ITopologyFixture, Start> _starts = new(ReferenceEqualityComparer.Instance);

    /// <summary>Notes that a test, or else the code of a scope, has become an owner of a fixture.</summary>
    /// <remarks>The entry stays if an adapter supplies the fixture later, as NUnit's does to the tests of the calling set-up.</remarks>
    public void NoteOwner(ITopologyFixture fixture, TestScope? test, SetUpScope? scope)
    {
        if (!fixture.Owners.IsSupplied && !fixture.Owners.IncludesRun)
        {
            var start = _starts.GetOrAdd(fixture, _ => new Start(test, scope));
            start.IsRepeated |= start.HasOwnerEnded;
        }
    }

    /// <summary>Notes that a fixture was started before the run. A mere read of its address gives it no owner.</summary>
    public void NoteEarlyStart(ITopologyFixture fixture)
    {
        if (!fixture.Owners.IsSupplied && !fixture.Owners.IncludesRun)
        {
            _starts.TryAdd(fixture, new Start(test: null, scope: null));
        }
    }

    public void Remove(ITopologyFixture fixture) => _starts.TryRemove(fixture, out _);

    /// <summary>Returns the fixtures whose saved address a test may use, although another has started them.</summary>
    /// <param name="testClass">The class of the test.</param>
    /// <param name="scope">Its scope; null for none.</param>
    /// <param name="own">Its own fixtures. A class with an instance of its own has no use for another one.</param>
    public List<ITopologyFixture> FindPossiblyUsed(Type testClass, SetUpScope? scope, IReadOnlyList<ITopologyFixture> own) =>
    [
        .. from entry in _starts
           let fixture = entry.Key
           where entry.Value.IsLeftRunningFor(scope) && !fixture.Owners.Includes(scope)
           where !own.Any(other => other.GetType() == fixture.GetType())
           where CanBeReset(fixture) && !OffersResource(fixture, testClass)
           select fixture,
    ];

    /// <summary>The isolated resource of a class must come from a fixture that the class has declared.</summary>
    private static bool OffersResource(ITopologyFixture fixture, Type testClass) => TestClasses.GetConstructorParameters(testClass)
        .Any(parameter => fixture.TestBed?.ResourceFactories.Any(factory => factory.Type == parameter.ParameterType) is true);

    /// <summary>False for broken servers, which must not fail a test that may have nothing to do with them.</summary>
    private static bool CanBeReset(ITopologyFixture fixture) =>
        fixture is { NeedsLease: true, TestBed: { NeedsReplacement: false, UnusableReason: null } testBed }
        && SavedAddresses.IsReset(testBed);

    /// <summary>The first owner of a fixture; neither for code before the run.</summary>
    private sealed class Start(TestScope? test, SetUpScope? scope)
    {
        /// <summary>Whether a later owner has declared the fixture too, which shows that the call does not run only once.</summary>
        public bool IsRepeated { get; set; }

        public bool HasOwnerEnded => test?.Leases.HasEnded ?? scope is null or { SetUp.Phase: SetUpPhase.Ended };

        public bool IsLeftRunningFor(SetUpScope? other)
        {
            // MSTest does not report the end of a class, which a test of the next one shows.
            var hasNextClassBegun = test is null && scope is { IsEndReported: false, SetUp.IsSequential: true } && other != scope;
            var hasEnded = HasOwnerEnded && (other == scope || scope?.MayTearDownDuring(other) is not true);
            return !IsRepeated && (hasEnded || hasNextClassBegun);
        }
    }
}
