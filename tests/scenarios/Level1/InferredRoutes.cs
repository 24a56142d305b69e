namespace Armadillo.Testing.Scenarios.Level1;

// The routes to a fixture that only the inference finds.
#if TOPOLOGY_TESTS
[TopologyTests]
#elif TUNIT
[InheritsTests]
#endif
public sealed partial class RouteByStaticField : Route
{
    private static readonly WithBaseline _first = new();
    private static readonly WithoutBaseline _second = new();

    protected override Topology[] GetTopologies() => [_first.Topology, _second.Topology];
}

#if TOPOLOGY_TESTS
[TopologyTests]
#elif TUNIT
[InheritsTests]
#endif
public sealed partial class RouteByInstanceField : Route
{
    private static readonly RouteServers _servers = new RouteServers().Start();

    protected override Topology[] GetTopologies() => _servers.Stored;
}

#if TOPOLOGY_TESTS
[TopologyTests]
#elif TUNIT
[InheritsTests]
#endif
public sealed partial class RouteByDictionary : Route
{
    private static readonly Dictionary<string, List<RouteServers>> _servers = new() { ["all"] = [new RouteServers().Start()] };

    protected override Topology[] GetTopologies() => _servers["all"][0].Stored;
}

#if TOPOLOGY_TESTS
[TopologyTests]
#elif TUNIT
[InheritsTests]
#endif
public sealed partial class RouteByFirstUse : Route
{
    protected override Topology[] GetTopologies() => Elsewhere.Servers.Read();

    private static class Elsewhere
    {
        public static RouteServers Servers { get; } = new();
    }
}

#if TOPOLOGY_TESTS
[TopologyTests]
#elif TUNIT
[InheritsTests]
#endif
public sealed partial class RouteByEarlierTest : Route
{
    private static readonly Lazy<Topology[]> _stored = new(() => Elsewhere.Servers.Read());

    protected override Topology[] GetTopologies() => _stored.Value;

    private static class Elsewhere
    {
        public static RouteServers Servers { get; } = new();
    }
}
