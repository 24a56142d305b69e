using System.Collections.Concurrent;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.ForeignServers;

/// <summary>The use of a server that does not belong to the fixture.</summary>
/// <param name="Message">The cause and the remedy. Of a configured value, only the address is shown.</param>
/// <param name="IsTestServer">Whether another fixture runs the server, so that no lasting data is at risk.</param>
internal sealed record ForeignUse(string Message, bool IsTestServer = false)
{
    /// <summary>Whether the evidence allows only a warning.</summary>
    public bool IsSuspicion { get; init; }

    /// <summary>The server whose drivers must send no further command, because a connection to the foreign server is open.</summary>
    public FixtureServer? OpenFor { get; init; }
}

/// <summary>Decides whether a configured value or a connection leads to a foreign server of a product that the fixture provides.</summary>
/// <param name="fixture">The name of the fixture.</param>
/// <param name="topology">The topology of the fixture.</param>
/// <param name="servers">The servers with a known product.</param>
/// <param name="listValues">Lists the configuration of the application, and the allowed addresses.</param>
internal sealed class ForeignServerRules(
    string fixture, Topology topology, List<FixtureServer> servers, Func<IEnumerable<ConfiguredValue>> listValues)
{
    private readonly ConcurrentDictionary<string, bool> _readKeys = new(StringComparer.OrdinalIgnoreCase);

    public ForeignUse? FindUse(ConfiguredValue read)
    {
        _readKeys.TryAdd(read.Key, true);
        var certain = FindServer(read);
        var server = certain ?? FindPossibleServer(read);
        if (read.Origin != ValueOrigin.Application || server is null)
        {
            return null;
        }

        var product = server.Product!;
        foreach (var address in read.Value.Addresses.Select(address => address with { Port = address.Port ?? product.DefaultPort }))
        {
            // A variable may still hold the address of another fixture. Only a connection to that address does harm.
            if (IsOwn(address) || FindTopology(address) is not null)
            {
                continue;
            }

            // An allowed key does not excuse another key, which may name another database on the same server.
            if (!FindValues(address, product.DefaultPort).Exists(value => value.Origin == ValueOrigin.AllowedAddress))
            {
                var leads = certain is null ? "may lead" : "leads";
                var message = $"The application reads {read.Key}, which {leads} to {product.ProductName} at {address}, "
                    + $"and not to a server of {fixture}. {DescribeReplacement(server, read)}";
                return new ForeignUse(message) { IsSuspicion = certain is null };
            }
        }

        return null;
    }

    /// <summary>Returns the code that gives a value the address of the fixture's server of the same product; null without one.</summary>
    public string? WriteSettings(ConfiguredValue value) => (FindServer(value) ?? FindPossibleServer(value))?.WriteSettings(value);

    public ForeignUse? FindUse(ObservedConnection connection)
    {
        var address = connection.Address;
        if (IsOwn(address))
        {
            return null;
        }

        var server = connection.Driver ?? servers.Find(server => server.Product!.DefaultPort == address.Port);
        var values = FindValues(address, server?.Product!.DefaultPort);
        if (values.Exists(value => value.Origin is ValueOrigin.Allowed or ValueOrigin.AllowedAddress))
        {
            return null;
        }

        var isStatedByTest = values.Exists(value => value.Origin == ValueOrigin.Test);
        if (FindTopology(address) is { } other)
        {
            return isStatedByTest ? null : JudgeOtherTopology(other, address);
        }

        if (connection.HasFailed)
        {
            var wasTestServer = address.IsLoopback && TopologyPorts.WasUsed(address.Port!.Value);
            return wasTestServer && !isStatedByTest ? DescribeStaticState("has tried to connect to a stopped server") : null;
        }

        server ??= servers.Find(server => values.Exists(value => Identifies(value, server)));
        if (server is null)
        {
            return null;
        }

        if (connection.IsOfTest)
        {
            return JudgeTestCode(server, address);
        }

        return DescribeConnection(server, address, values) with { OpenFor = server };
    }

    /// <summary>Returns a key that leads to an address and that the application has read, preferably the usual one; else null.</summary>
    public string? FindReadKey(HostAndPort address, FixtureServer server) => FindValues(address, defaultPort: null)
        .Where(value => _readKeys.ContainsKey(value.Key) && value.PortKey is null).MaxBy(value => NamesServer(value, server))?.Key;

    private static Topology? FindTopology(HostAndPort address) => address.IsLoopback ? TopologyPorts.Find(address.Port!.Value) : null;

    private static bool NamesServer(ConfiguredValue value, FixtureServer server) =>
        value.Key.Split(':').Contains(server.Name, StringComparer.OrdinalIgnoreCase);

    private static bool NamesProduct(ConfiguredValue value, FixtureServer server) =>
        value.Key.Contains(server.Product!.ProductName, StringComparison.OrdinalIgnoreCase);

    private static bool IsAddressUnderProductName(ConfiguredValue value, FixtureServer server) =>
        value.Value is { Scheme: null, Addresses: [{ Port: >= 1024 }, ..] } && NamesProduct(value, server);

    /// <summary>A plain <c>host:port</c> fits any product, so the key must name the product or the server.</summary>
    private static bool Identifies(ConfiguredValue value, FixtureServer server)
    {
        if (value.Value.BelongsTo(server.Product!))
        {
            return true;
        }

        if (value.Value.Scheme is not null || server.Tracing is not null)
        {
            return false;
        }

        return NamesProduct(value, server) || NamesServer(value, server);
    }

    private FixtureServer? FindServer(ConfiguredValue value) =>
        servers.Where(server => value.Value.BelongsTo(server.Product!) || IsAddressUnderProductName(value, server))
            .MaxBy(server => NamesServer(value, server));

    private FixtureServer? FindPossibleServer(ConfiguredValue value) =>
        servers.Where(server => value.Value.MayBelongTo(server.Product!)).MaxBy(server => NamesServer(value, server));

    private bool IsOwn(HostAndPort address) => topology.Instances.Any(instance => FixtureServer.IsAt(instance, address));

    private List<ConfiguredValue> FindValues(HostAndPort address, int? defaultPort)
    {
        using var reading = ConfigurationReads.Begin();
        return [.. listValues().Where(value => value.LeadsTo(address, MayOmitPort(value) ? defaultPort : null))];

        // Without a port, a value such as http://localhost does not lead to this product.
        bool MayOmitPort(ConfiguredValue value) => servers.Exists(server =>
            server.Product!.DefaultPort == defaultPort && (Identifies(value, server) || value.Value.MayBelongTo(server.Product)));
    }

    private ForeignUse? JudgeOtherTopology(Topology other, HostAndPort address)
    {
        // Test code that starts another fixture or asks it for an address means the application to use that fixture.
        if (other.State == TopologyState.Starting || ApplicationHosts.IsUsedByCaller(other.Activity.Key))
        {
            return null;
        }

        var product = FixtureServer.List(other).Find(server => server.IsAt(address))?.Product?.ProductName;
        var isProvided = servers.Exists(server => server.Product!.ProductName == product);
        return isProvided ? DescribeStaticState($"has used the {product} server") : null;
    }

    private ForeignUse? JudgeTestCode(FixtureServer server, HostAndPort address)
    {
        // A reset that the test asks for goes directly to an existing server.
        if (topology.Instances.Any(instance => instance.Endpoint?.Port == address.Port))
        {
            return null;
        }

        return new ForeignUse($"Test code that has the application's services has connected to {server.Product!.ProductName} at {address}. "
            + $"If one of those services did so, it does not use the server of {fixture}. "
            + $"Otherwise, call AllowForeignServer(\"{address}\") in the constructor.");
    }

    private ForeignUse DescribeStaticState(string use) => new(
        $"The application {use} of another fixture, such as that of another class. That happens when an address or a client is kept in "
        + "static state or in an environment variable, which all applications in the test process share. Use one application for the "
        + $"assembly: declare [assembly: AssemblyWideFixture(typeof({fixture}))], and remove IClassFixture<{fixture}> from the classes. "
        + "To use the server of another fixture on purpose, put its address in Settings.",
        IsTestServer: true);

    private ForeignUse DescribeConnection(FixtureServer server, HostAndPort address, List<ConfiguredValue> values)
    {
        var cause = $"The application has connected to {server.Product!.ProductName} at {address}, and not to a server of {fixture}.";
        var allowance = $"To use that server on purpose, call AllowForeignServer(\"{address}\") in the constructor.";
        if (values.Find(value => value.Origin == ValueOrigin.Test) is { } stated)
        {
            return new ForeignUse($"{cause} Test code has put that address in {stated.Key}. {DescribeReplacement(server, stated)}");
        }

        var sentences = new List<string> { cause };

        // Not every builder shows its reads. An unread key without a section is usually an unrelated environment variable.
        var owns = values.FindAll(value => value.Origin == ValueOrigin.Application);
        var own = owns.Find(value => _readKeys.ContainsKey(value.Key))
            ?? owns.Find(value => value.Key.Contains(':', StringComparison.Ordinal));
        if (own is not null)
        {
            sentences.Add($"If the address comes from {own.Key}, add this to the constructor of {fixture}: {server.WriteSettings(own)}");
        }

        sentences.Add("The fixture cannot replace an address in code, in a variable that is read directly, or in a separate "
            + $"ConfigurationBuilder. Let the application read ConnectionStrings:{server.Name} from builder.Configuration. "
            + "In CreateHostBuilder, call AddCommandLine(args) after the last source.");
        return new ForeignUse(string.Join(' ', [.. sentences, allowance]));
    }

    private string DescribeReplacement(FixtureServer server, ConfiguredValue value) =>
        $"Add this to the constructor of {fixture}: {server.WriteSettings(value)} "
        + $"To use that server on purpose, add this instead: AllowForeignServer(\"{value.Key}\");";
}
