#if !TOPOLOGY_TESTS && !TUNIT
using Xunit;

#endif
namespace Armadillo.Testing.Scenarios.AssemblySetUp;

// The routes to a fixture that differ between the frameworks. The namespace limits NUnit's SetUpFixture to them.
#if TOPOLOGY_TESTS || TUNIT
#if NUNIT
[SetUpFixture]
[FixtureLifeCycle(LifeCycle.SingleInstance)]
#elif TOPOLOGY_TESTS
[TestClass]
#endif
public sealed class SetUp
{
    public static RouteServers Servers { get; } = new();

#if NUNIT
    [OneTimeSetUp]
    public static void Start() => Servers.Start();
#elif TUNIT
    [Before(HookType.Assembly)]
    public static void Start() => Servers.Start();
#else
    [AssemblyInitialize]
    public static void Start(TestContext context) => Servers.Start();
#endif
}

#if TUNIT
[InheritsTests]
#else
[TopologyTests]
#endif
public sealed partial class RouteByAssemblySetUp : Route
{
    protected override Topology[] GetTopologies() => SetUp.Servers.Read();
}
#else
public sealed class FirstOfCollection : WithBaseline;

public sealed class SecondOfCollection : WithoutBaseline;

[CollectionDefinition(nameof(RouteDefinition))]
public sealed class RouteDefinition : ICollectionFixture<FirstOfCollection>, ICollectionFixture<SecondOfCollection>;

[Collection(nameof(RouteDefinition))]
public sealed class RouteByCollection(FirstOfCollection first, SecondOfCollection second) : Route
{
    protected override Topology[] GetTopologies() => [first.Topology, second.Topology];
}

public sealed class StaticHolder
{
    private static readonly RouteServers _servers = new();

    public Topology[] Stored { get; } = _servers.Start().Stored;
}

public sealed class RouteByStaticFieldOfFixture(StaticHolder holder) : Route, IClassFixture<StaticHolder>
{
    protected override Topology[] GetTopologies() => holder.Stored;
}
#endif
