using System.Data.Common;
using Armadillo.Testing.CallbackServers;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing;

/// <summary>
/// A server that your code starts, such as a Testcontainers module or a stub in the test process. It takes part in placeholders, faults,
/// sweeps and failure bundles like any other server.
/// </summary>
/// <remarks>
/// <para>
/// The server starts before the servers that the library launches. Clients reach it through a link, which keeps its port when the server
/// restarts on another one.
/// </para>
/// <para>If the fixture overrides <c>OnStartedAsync</c>, the test after a restart gets a fresh topology.</para>
/// <list type="bullet">
/// <item><description>These servers start in parallel, because other servers need their values. They can depend only on each
/// other.</description></item>
/// <item><description>One port has a link. Connections to other ports, and those that the server opens, cannot be
/// disturbed.</description></item>
/// <item><description>The address must be replaceable: <c>host:port</c>, <c>host,port</c>, or the keywords <c>Host</c> and <c>Port</c> in a
/// connection string. Otherwise clients get the direct address, and a connection fault fails with the reason. The same happens if the
/// client verifies the certificate of a remote host, or if the server advertises its own address. Images of Kafka, Redpanda and Pulsar are
/// known to do that; set <c>AdvertisesOwnAddress</c> for any other such server.</description></item>
/// <item><description>A fresh topology has a new container, for example after a crash, or after the restart of one with
/// <c>WithAutoRemove</c> or a tmpfs. A container that your code has started, or that has <c>WithReuse</c> or <c>WithCleanUp(false)</c>, is
/// only reset. Named volumes keep their data.</description></item>
/// <item><description>Fixtures can share a <c>static</c> container. It is deleted when no fixture uses it, and created again for the next
/// one. With a reset, their classes take turns test by test, but their set-ups do not wait for a turn. Otherwise classes that run in
/// parallel see each other's data. A test cannot stop or kill it while another fixture uses it.</description></item>
/// <item><description>After a restart, the pools of Npgsql, SqlClient and Oracle's driver in the test process are emptied. Only Npgsql is
/// tested.</description></item>
/// <item><description><c>WaitUntilIdleAsync</c> sees the requests to these servers, but not the work that they do by
/// themselves.</description></item>
/// </list>
/// </remarks>
/// <example>
/// <code>
/// new CallbackServerSpec("payments", async token =>
/// {
///     var stub = WireMockServer.Start();
///     return new StartedServer("127.0.0.1", stub.Port) { Handle = stub, Stop = async _ => stub.Stop() };
/// })
/// </code>
/// </example>
public sealed record CallbackServerSpec : ITopologySpec
{
    /// <summary>What a callback starts is unknown, so two specs never share a server or a cached result.</summary>
    private readonly ByReference _start;

    /// <summary>Creates the spec.</summary>
    /// <param name="name">The name in placeholders, messages and reports.</param>
    /// <param name="start">Starts the server and returns when it is ready. The callback is called again for each restart.</param>
    public CallbackServerSpec(string name, Func<CancellationToken, Task<StartedServer>> start)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(start);
        Name = name;
        _start = new ByReference(start);
    }

    /// <summary>The name in placeholders, messages and reports.</summary>
    public string Name { get; init; }

    /// <summary>
    /// The protocol that sweeps read on its connections, for example <c>new PostgresProtocol()</c> from a kit. Default: HTTP/1.1 is
    /// tried, and with any other protocol every request is a point, and a race sweep orders the turns.
    /// </summary>
    public IWireProtocol? Protocol { get; init; }

    /// <inheritdoc cref="InstanceSpec.CreateConnection"/>
    public Func<IReadOnlyDictionary<string, string>, DbConnection>? CreateConnection { get; init; }

    /// <summary>
    /// The time limit for the start, which may include pulling an image. Default: 5 minutes; multiplied by the option TimeoutMultiplier.
    /// </summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <inheritdoc cref="ServerSpec.Adjust"/>
    public Func<TopologySpec, TopologySpec> Adjust { get; init; } = static topology => topology;

    /// <inheritdoc/>
    public TopologySpec ToTopologySpec()
    {
        var instance = new InstanceSpec
        {
            Name = Name,
            Role = Name,
            Program = "",
            IsStartedByCallback = true,
            CreateProtocol = Protocol is null ? null : () => Protocol,
            CreateConnection = CreateConnection,
            AcquireLease = async (context, token) =>
                await CallbackServer.StartAsync(context.Self.Name, GetStart(context), token).ConfigureAwait(false),
        };
        var topology = new TopologySpec { Name = Name, Instances = [instance], AllowLinkFaults = true };
        return Adjust(topology.WithStartTimeout(StartTimeout)) with { Source = this };
    }

    /// <summary>Returns the name.</summary>
    public override string ToString() => $"{nameof(CallbackServerSpec)} {{ {nameof(Name)} = {Name} }}";

    private Func<CancellationToken, Task<StartedServer>> GetStart(PlanContext context)
    {
        var start = (Func<CancellationToken, Task<StartedServer>>)_start.Target;
        if (Protocol is null || !context.ObservesConnections)
        {
            return start;
        }

        return async token => await start(token).ConfigureAwait(false) is { } started ? PlainText.Prefer(started, Protocol) : null!;
    }
}
