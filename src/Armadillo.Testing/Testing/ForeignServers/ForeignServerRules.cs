using System.Collections.Concurrent;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.ForeignServers;

/// <summary>The use of a server that does not belong to the fixture.</summary>
/// <param name="Message">The cause and the remedy. Of a configured value, only the address is shown.</param>
/// <param name="IsTestServer">Whether another fixture runs the server, so that no lasting data is at risk.</param>
internal sealed record ForeignUse(string Message, bool IsTestServer = false);

/// <summary>Decides whether a configured value or a connection leads to a foreign server of a product that the fixture provides.</summary>
/// <param name="fixture">The name of the fixture.</param>
/// <param name="topology">The topology of the fixture.</param>
/// <param name="servers">The servers with a known product.</param>
/// <param name="listValues">Lists the configuration of the application, and the allowed addresses.</param>
internal sealed class ForeignServerRules(
    string fixture, Topology topology, List<FixtureServer> servers, Func<IEnumerable<ConfiguredValue>> listValues)
{
    private readonly ConcurrentDictionary<string, bool> _readKeys = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The last list of the values with an address. While the application starts, only its own code may list them.</summary>
    private volatile List<ConfiguredValue>? _values = [];

    /// <summary>Notes that the configuration is complete, so that any thread may list it.</summary>
    public void NoteStarted() => _values = null;

    /// <summary>Returns whether an allowed value leads to an address. Any code may ask.</summary>
    public bool Allows(HostAndPort address) => FindValues(_values ?? ListValues(), address).Exists(IsAllowed);

    /// <summary>Returns a value of the application that leads to an address, with the server of its product. Any code may ask.</summary>
    public (FixtureServer Server, ConfiguredValue Value)? FindConfigured(HostAndPort address)
    {
        var values = _values ?? ListValues();
        var identified = FindValues(values, address).FindAll(value => value.Origin != ValueOrigin.Test);
        if (FindServer(address, identified) is not { } server)
        {
            return null;
        }

        return (FindSource(values, address, server) ?? identified.FirstOrDefault()) is { } value ? (server, value) : null;
    }

    public string DescribeSource(FixtureServer server, ConfiguredValue value) =>
        $"If the address comes from {value.Key}, add this to the constructor of {fixture}: {server.WriteSettings(value)}";

    public ForeignUse? FindUse(ConfiguredValue read)
    {
        _readKeys.TryAdd(read.Key, true);
        if (read is { Origin: ValueOrigin.Allowed, Value.Addresses.Count: > 0 })
        {
            // A driver may connect on a thread that does not belong to the application.
            ListValues();
        }

        if (read.Origin != ValueOrigin.Application || FindServer(read) is not { } server)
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
            if (!FindValues(ListValues(), address).Exists(value => value.Origin == ValueOrigin.AllowedAddress))
            {
                return new ForeignUse($"The application reads {read.Key}, which leads to {product.ProductName} at {address}, "
                    + $"and not to a server of {fixture}. {DescribeReplacement(server, read)}");
            }
        }

        return null;
    }

    /// <summary>Returns the code that gives a value the address of the fixture's server of the same product; null without one.</summary>
    public string? WriteSettings(ConfiguredValue value) => FindServer(value)?.WriteSettings(value);

    public ForeignUse? FindUse(ObservedConnection connection)
    {
        var address = connection.Address;
        if (IsOwn(address))
        {
            return null;
        }

        var all = ListValues();
        var values = FindValues(all, address);
        if (values.Exists(IsAllowed))
        {
            return null;
        }

        var isStatedByTest = values.Exists(value => value.Origin == ValueOrigin.Test);
        if (FindTopology(address) is { } other)
        {
            return isStatedByTest ? null : JudgeOtherTopology(other, address);
        }

        if (!isStatedByTest && TopologyPorts.WasUsed(address.Port!.Value) && address.IsClosed())
        {
            return DescribeStaticState("has tried to connect to a stopped server");
        }

        return (connection.Driver ?? FindServer(address, values)) is { } server
            ? DescribeConnection(server, address, values.Find(value => value.Origin == ValueOrigin.Test), FindSource(all, address, server))
            : null;
    }

    private static bool IsAllowed(ConfiguredValue value) => value.Origin is ValueOrigin.Allowed or ValueOrigin.AllowedAddress;

    private static Topology? FindTopology(HostAndPort address) => address.IsLoopback ? TopologyPorts.Find(address.Port!.Value) : null;

    private static bool NamesServer(ConfiguredValue value, FixtureServer server) =>
        value.Key.Split(':').Contains(server.Name, StringComparer.OrdinalIgnoreCase);

    private static bool IsAddressUnderProductName(ConfiguredValue value, FixtureServer server) =>
        value.Value is { Scheme: null, Addresses: [{ Port: >= 1024 }, ..] } && ConfigurationKeys.NamesProduct(value.Key, server.Product!);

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

        return ConfigurationKeys.NamesProduct(value.Key, server.Product!) || ConfigurationKeys.IsAddressOf(value.Key, server.Name);
    }

    private FixtureServer? FindServer(ConfiguredValue value) =>
        servers.Where(server => value.Value.BelongsTo(server.Product!) || IsAddressUnderProductName(value, server))
            .MaxBy(server => NamesServer(value, server));

    private FixtureServer? FindServer(HostAndPort address, List<ConfiguredValue> values) =>
        servers.Find(server => server.Product!.DefaultPort == address.Port)
        ?? servers.Find(server => values.Exists(value => Identifies(value, server)));

    private bool IsOwn(HostAndPort address) => topology.Instances.Any(instance => FixtureServer.IsAt(instance, address));

    private List<ConfiguredValue> ListValues()
    {
        using var reading = ConfigurationReads.Begin();
        return _values = [.. listValues().Where(value => value.Value.Addresses.Count > 0)];
    }

    /// <summary>A value without a port leads to the default port only of a product that the value identifies.</summary>
    private List<ConfiguredValue> FindValues(List<ConfiguredValue> values, HostAndPort address) => values.FindAll(value =>
    {
        var mayOmitPort = servers.Exists(server => server.Product!.DefaultPort == address.Port && Identifies(value, server));
        return value.LeadsTo(address, mayOmitPort ? address.Port : null);
    });

    /// <summary>Returns the value from which the application has probably got an address, for a message.</summary>
    private ConfiguredValue? FindSource(List<ConfiguredValue> values, HostAndPort address, FixtureServer server)
    {
        var candidates = values.FindAll(value => value.Origin == ValueOrigin.Application
            && value.LeadsTo(address, value.Value.HasKeywords || Identifies(value, server) ? server.Product!.DefaultPort : null));

        // Not every builder shows its reads. An unread key without a section is usually an unrelated environment variable.
        return candidates.Find(value => _readKeys.ContainsKey(value.Key))
            ?? candidates.Find(value => value.Key.Contains(':', StringComparison.Ordinal));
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

    private ForeignUse DescribeStaticState(string use) => new(
        $"The application {use} of another fixture, such as that of another class. That happens when an address or a client is kept in "
        + "static state or in an environment variable, which all applications in the test process share. Use one application for the "
        + $"assembly: declare [assembly: AssemblyWideFixture(typeof({fixture}))], and remove IClassFixture<{fixture}> from the classes. "
        + "To use the server of another fixture on purpose, put its address in Settings.",
        IsTestServer: true);

    private ForeignUse DescribeConnection(FixtureServer server, HostAndPort address, ConfiguredValue? stated, ConfiguredValue? source)
    {
        var cause = $"The application connects to {server.Product!.ProductName} at {address}, and not to a server of {fixture}.";
        var allowance = $"To use that server on purpose, call AllowForeignServer(\"{address}\") in the constructor.";
        if (stated is not null)
        {
            return new ForeignUse($"{cause} Test code has put that address in {stated.Key}. {DescribeReplacement(server, stated)}");
        }

        var sentences = new List<string> { cause };
        if (source is not null)
        {
            sentences.Add(DescribeSource(server, source));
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
