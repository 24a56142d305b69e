using Armadillo.Testing.Adapters;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Decides from what a test class and its services ask for whether its tests can use a topology beside others.</summary>
internal static class TestAccess
{
    /// <summary>Returns whether the tests ask for an isolated resource, and for nothing with which they can disturb the servers.</summary>
    public static bool CanShare(TestNeeds needs, TestBed testBed, IEnumerable<ITopologyFixture> fixtures)
    {
        // A factory may ask for anything, so then only the test class itself can say that it needs no more than its resource.
        IEnumerable<Type> declared = needs.IsIncomplete ? needs.OfConstructor : needs.AskedOfTest;
        if (!AdmitsParallelTests(testBed) || !testBed.ResourceFactories.Any(factory => declared.Contains(factory.Type)))
        {
            return false;
        }

        if (testBed.ResourceFactories.Any(factory => needs.Types.Contains(factory.Type) && MainResource.Find(testBed, factory) is not null))
        {
            return false;
        }

        if (needs.Types.Append(needs.TestClass).Any(type => type.IsDefined(typeof(ExclusiveAccessAttribute), inherit: true)))
        {
            return false;
        }

        if (fixtures.Any(fixture => fixture.HasApplication && fixture.TestBed == testBed))
        {
            // Its application writes to the servers' own databases.
            return false;
        }

        if (IsFixtureExclusive(testBed)
            && fixtures.Any(fixture => fixture.TestBed == testBed && needs.Types.Any(type => type.IsInstanceOfType(fixture))))
        {
            return false;
        }

        return !AsksForServer(needs, testBed, fixtures);
    }

    /// <summary>Returns whether the tests share their data, and ask for nothing with which they can disturb the servers.</summary>
    public static bool CanShareData(TestNeeds needs, TestBed testBed, IEnumerable<ITopologyFixture> fixtures)
    {
        if (!testBed.SharesData || !AdmitsParallelTests(testBed))
        {
            return false;
        }

        return !needs.Types.Contains(typeof(Topology)) && !needs.Types.Contains(typeof(FailurePointSet))
            && !needs.Types.Append(needs.TestClass).Any(IsExclusiveOnSharedData) && !AsksForServer(needs, testBed, fixtures);
    }

    /// <summary>Predicts <see cref="CanShare"/> before the fixtures of a class run. A wrong answer only costs time.</summary>
    public static bool MayShare(Type testClass, TestBed testBed)
    {
        var container = ServiceContainer.Of(testBed);
        var needs = new TestNeeds(testClass, type => container.Graph.Has(new(type)) ? container : container.Assembly);
        return CanShare(needs, testBed, fixtures: []) && !needs.Types.Contains(typeof(Topology))
            && !needs.Types.Any(type => TestClasses.IsFixture(type) && (IsFixtureExclusive(testBed) || TestClasses.HasApplication(type)))
            && !testBed.Services.GetServices<IKitServers>().Any(servers => needs.Types.Contains(servers.ServerType));
    }

    /// <summary>The failure points of a set-up are turned off and on between the tests.</summary>
    private static bool AdmitsParallelTests(TestBed testBed) =>
        testBed.Options.Sharing != TopologySharing.Test && testBed.Topology.Parts.HeldFailurePoints.IsEmpty;

    private static bool IsFixtureExclusive(TestBed testBed) =>
        testBed.Topology.Plan.Spec.Parts.Any(part => part.Source is ITopologySpec { IsFixtureExclusive: true });

    private static bool AsksForServer(TestNeeds needs, TestBed testBed, IEnumerable<ITopologyFixture> fixtures) =>
        needs.Types.Any(type => !TestClasses.IsFixture(type)
            && fixtures.Any(fixture => fixture.TestBed == testBed && fixture.FindConstructorArgument(type) is not null));

    /// <summary>The library's own fixtures have the attribute only for the sake of the reset.</summary>
    private static bool IsExclusiveOnSharedData(Type type) => TestClasses.GetSelfAndBaseTypes(type)
        .Where(level => level.Assembly != typeof(TestAccess).Assembly || !level.IsAssignableTo(typeof(ITopologyFixture)))
        .Any(level => level.IsDefined(typeof(ExclusiveAccessAttribute), inherit: false));
}
