using Armadillo.Testing.Adapters;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Finds the owners of one test bed through the fixtures that use it.</summary>
/// <param name="run">The run.</param>
/// <param name="creator">The owners of the fixture that has created the test bed.</param>
internal sealed class TestBedOwners(AssemblyRun run, FixtureOwners creator) : ITestBedOwners
{
    public bool IsStartedByTest => TestScope.Find(run) is not null;

    public IEnumerable<object> ListWaiters() => creator.ListTemporary().SelectMany(AddSurrounding);

    public bool CanEndWithout(TestBed testBed, IReadOnlySet<object> waiters) => !waiters.Contains(testBed)
        && ListUsers(testBed).All(owners => owners.ListTemporary() is [_, ..] temporary && !temporary.Exists(waiters.Contains));

    private static IEnumerable<object> AddSurrounding(object owner) => owner switch
    {
        SetUp setUp => setUp.Chain,
        RequestingClass testClass => [testClass, .. testClass.TestBeds],
        _ => [owner],
    };

    private IEnumerable<FixtureOwners> ListUsers(TestBed testBed) =>
        run.Fixtures.Where(fixture => fixture.TestBed == testBed).Select(fixture => fixture.Owners);
}
