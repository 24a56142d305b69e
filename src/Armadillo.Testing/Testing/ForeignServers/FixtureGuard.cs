using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Native;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.ForeignServers;

/// <summary>
/// What one test bed adds to the <see cref="ForeignServerGuard"/>: its products, what it allows, and the configuration of its applications.
/// It counts from before the first start until its service container is disposed.
/// </summary>
internal sealed class FixtureGuard : IDisposable
{
    private readonly ConditionalWeakTable<ApplicationHost, List<ConfiguredAddress>> _addressesOfHosts = [];
    private ImmutableList<string> _allowed = [];
    private ImmutableList<ForeignServerRules> _applications = [];
    private volatile ServerAddressing[] _products = [];

    public TestBed TestBed { get; set; } = null!;

    public string Name => TestBed.FixtureName;

    public IReadOnlyList<ServerAddressing> Products => _products;

    /// <summary>The product of each instance that has one, by its name.</summary>
    public IReadOnlyDictionary<string, ServerAddressing> Servers { get; private set; } = new Dictionary<string, ServerAddressing>();

    public IEnumerable<HostAndPort> AllowedAddresses =>
        _allowed.Select(HostAndPort.Parse).OfType<HostAndPort>().Where(address => address.Port is not null || address.IsPath);

    /// <summary>Begins to guard a topology that is about to start.</summary>
    /// <returns>The spec, whose applications carry the same rule into their processes.</returns>
    /// <exception cref="InvalidOperationException">The sockets of this process cannot be seen.</exception>
    public TopologySpec Begin(TopologySpec spec)
    {
        Servers = spec.Instances.DistinctBy(instance => instance.Name)
            .Select(instance => (instance.Name, Product: instance.CreateProtocol?.Invoke().Addressing))
            .Where(server => server.Product is not null).ToDictionary(server => server.Name, server => server.Product!);
        _products = [.. Servers.Values.DistinctBy(product => product.ProductName)];
        ImmutableInterlocked.Update(ref _allowed, all => [.. all.Union(TestBed.Options.AllowedServers)]);
        if (_products.Length > 0 && !SocketConnects.IsSupported)
        {
            throw new InvalidOperationException($"{Name} cannot keep the tests from other servers, because the project turns off the "
                + "events of .NET, as PublishAot does. Add this to the test project: <EventSourceSupport>true</EventSourceSupport>");
        }

        if (_products.Length > 0 || !_allowed.IsEmpty)
        {
            ForeignServerGuard.Add(this);
        }

        return _products.Length > 0 ? new ProcessRules(this, spec).AddToApplications() : spec;
    }

    public void Allow(string keyOrAddress)
    {
        ImmutableInterlocked.Update(ref _allowed, all => all.Add(keyOrAddress));
        ForeignServerGuard.Add(this);
    }

    public void Add(ForeignServerRules application) => ImmutableInterlocked.Update(ref _applications, all => all.Add(application));

    public void Remove(ForeignServerRules application) => ImmutableInterlocked.Update(ref _applications, all => all.Remove(application));

    public bool IsUsedBy(object? test) => TestBed.Reports.HasTest(test);

    public bool Provides(string product) => Array.Exists(_products, own => own.ProductName == product);

    /// <summary>Returns whether the fixture allows the value of a key, or of a section that contains the key.</summary>
    public bool AllowsKey(string key) =>
        _allowed.Exists(section => $"{key}:".StartsWith($"{section}:", StringComparison.OrdinalIgnoreCase));

    public bool Allows(HostAndPort address) => AllowedAddresses.Any(allowed => allowed.Admits(address))
        || _applications.Exists(application => application.Allows(address))
        || FindInFiles(address).Any(entry => AllowsKey(entry.Setting.Key));

    /// <summary>Returns why an address that no topology has, and no fixture allows, is refused; null if it concerns no product.</summary>
    public RefusedConnection? FindRefusal(HostAndPort address)
    {
        foreach (var application in _applications)
        {
            if (application.FindConfigured(address) is var (server, value))
            {
                return Refuse(server.Product!, application.DescribeSource(server, value));
            }
        }

        if (FindInFiles(address).FirstOrDefault() is { } entry)
        {
            return Refuse(entry.Product!, $"If the address comes from {entry.Setting.Key}, give the application the fixture's instead.");
        }

        return Array.Find(_products, product => IsDefault(product, address)) is { } usual ? Refuse(usual, advice: null) : null;

        RefusedConnection Refuse(ServerAddressing product, string? advice) =>
            new(product.ProductName, address, Describe(Name, product, $"{address}", advice));
    }

    public static bool IsDefault(ServerAddressing product, HostAndPort address) =>
        address.IsPath ? product.DefaultSockets.Contains(Path.GetFileName(address.Host)) : product.DefaultPort == address.Port;

    /// <summary>Returns the message of a refusal.</summary>
    /// <param name="fixture">The name of the fixture.</param>
    /// <param name="product">The product.</param>
    /// <param name="address">The address.</param>
    /// <param name="advice">Says how to replace the address; null if its source is unknown.</param>
    public static string Describe(string fixture, ServerAddressing product, string address, string? advice) =>
        $"A connection to {product.ProductName} at {address} was refused, because that is not a server of {fixture}. "
        + (advice ?? "Give the code that connects the fixture's connection string.")
        + $" To use that server on purpose, call AllowForeignServer(\"{address}\") in the constructor of {fixture}.";

    public void Warn(string text) => (TestBed.WarnOnce ?? ConsoleLine.WriteAlways)($"[{Name}] warning: {text}");

    public void Dispose() => ForeignServerGuard.Remove(this);

    /// <summary>Searches the settings files of all applications in the test process, such as that of a user's own factory.</summary>
    private IEnumerable<ConfiguredAddress> FindInFiles(HostAndPort address) => _products.Length == 0
        ? []
        : ApplicationHosts.Alive.SelectMany(host => _addressesOfHosts.GetOrAdd(host, ListAddresses))
            .Where(entry => entry.Product is not null && entry.Address.LeadsTo(address, defaultPort: null));

    private List<ConfiguredAddress> ListAddresses(ApplicationHost host) => ConfiguredAddress.List(
        [.. host.FileSettings.Select(setting => new ApplicationSetting(setting.Key, setting.Value, IsOfSpec: false))], Servers);
}
