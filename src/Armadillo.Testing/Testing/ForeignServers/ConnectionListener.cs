using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ForeignServers;

/// <summary>A connection that an application has opened or used.</summary>
/// <param name="Address">The address, with a port.</param>
/// <param name="Driver">A server of the fixture whose driver has reported the connection; null for a socket.</param>
internal readonly record struct ObservedConnection(HostAndPort Address, FixtureServer? Driver);

/// <summary>
/// Refuses connections to foreign servers. Sockets show the new connections of any code. The activities of drivers also show the product
/// and the pooled connections, which only the <see cref="ApplicationWatch"/> of the calling code judges.
/// </summary>
internal static class ConnectionListener
{
    private const string Purpose = "check which server a connection leads to";
    private const string SocketSource = "System.Net.Sockets";

    private static readonly ConcurrentDictionary<string, Lazy<ActivityListener>> _drivers = [];
    private static readonly Lazy<SocketConnects> _sockets = new(RegisterForSockets);

    /// <summary>The address to which this thread is about to connect.</summary>
    [ThreadStatic]
    private static HostAndPort? _connecting;

    public static void ListenToSockets() => _ = _sockets.Value;

    public static void ListenToDrivers(IEnumerable<DriverTracing> drivers)
    {
        foreach (var driver in drivers)
        {
            _ = _drivers.GetOrAdd(driver.SourceName, new Lazy<ActivityListener>(() => RegisterForDriver(driver))).Value;
        }
    }

    /// <summary>Only the event has the address in time, and only the sampling of the activity, which follows it, can throw.</summary>
    private static SocketConnects RegisterForSockets()
    {
        HookBoundary.Listen(Purpose, new ActivityListener
        {
            ShouldListenTo = static source => source.Name.EndsWith(SocketSource, StringComparison.Ordinal),
            Sample = SampleSocket,
        });
        return new SocketConnects(static address => _connecting = address);
    }

    private static ActivityListener RegisterForDriver(DriverTracing driver)
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == driver.SourceName,
            Sample = (ref options) =>
            {
                var result = SampleDriver(ref options);
                SenderAnnouncements.AnnounceCommand(driver, options.Tags ?? []);
                return result;
            },
            ActivityStopped = activity =>
            {
                SenderAnnouncements.NoteSession(driver, activity.TagObjects);
                OnDriverStopped(activity);
            },
        };
        HookBoundary.Listen(Purpose, listener);
        return listener;
    }

    private static ActivitySamplingResult SampleSocket(ref ActivityCreationOptions<ActivityContext> options)
    {
        var connecting = _connecting;
        _connecting = null;
        if (connecting is { } address && !KitSockets.IsConnecting && FindRefusal(address) is { } refusal)
        {
            // Every driver expects this type, also on its own threads.
            throw HookBoundary.AsRefusal(new SocketException((int)SocketError.ConnectionRefused, refusal));
        }

        if (connecting is { Host: "127.0.0.1", Port: { } port })
        {
            SenderAnnouncements.Announce(port, Declarations.Connection);
        }

        return ActivitySamplingResult.None;
    }

    private static string? FindRefusal(HostAndPort address) => HookBoundary.Get(
        Purpose,
        () => AskApplication(address) ?? ForeignServerGuard.Check(address),
        fallback: $"A connection to {address} was refused, because the library could not check whether it leads to a foreign server.");

    private static string? AskApplication(HostAndPort address) =>
        address.IsPath ? null : ApplicationWatch.Current?.Check(new ObservedConnection(address, Driver: null));

    private static ActivitySamplingResult SampleDriver(ref ActivityCreationOptions<ActivityContext> options)
    {
        if (ApplicationWatch.Current is not { } watch || watch.FindDriver(options.Source.Name) is not { Tracing: { } tracing } driver)
        {
            return ActivitySamplingResult.None;
        }

        var tags = options.Tags ?? [];
        if (FindAddress(driver, tags) is { } address)
        {
            // The command has not been sent yet.
            if (watch.Check(new ObservedConnection(address, driver)) is { } refusal)
            {
                throw ForeignServerCheck.CreateRefusal(refusal);
            }

            // Only later tags name the connection, which shows whether the application shares a client with the tests.
            return tracing.NameDeclaration is null ? ActivitySamplingResult.None : ActivitySamplingResult.AllData;
        }

        var namesServerLater = tracing.NeedsActivity?.Invoke(options.Name, tags) is true
            || tracing.OpensConnection?.Invoke(options.Name) is true;
        return namesServerLater ? ActivitySamplingResult.AllData : ActivitySamplingResult.None;
    }

    private static void OnDriverStopped(Activity activity)
    {
        if (activity.Status != ActivityStatusCode.Error
            && ApplicationWatch.Current is { } watch
            && watch.FindDriver(activity.Source.Name) is { } driver
            && FindAddress(driver, activity.TagObjects) is { } address
            && watch.Check(new ObservedConnection(address, driver)) is { } refusal
            && driver.Tracing!.OpensConnection?.Invoke(activity.OperationName) is true)
        {
            throw ForeignServerCheck.CreateRefusal(refusal);
        }
    }

    /// <summary>Drivers use the current or the older tags of OpenTelemetry, and leave out a default port.</summary>
    private static HostAndPort? FindAddress(FixtureServer driver, IEnumerable<KeyValuePair<string, object?>> tags)
    {
        string? host = null;
        var port = driver.Product!.DefaultPort;
        foreach (var (name, value) in tags)
        {
            if (name is "server.address" or "net.peer.name")
            {
                host = value as string;
            }
            else if (name is "net.peer.ip")
            {
                host ??= value as string;
            }
            else if (value is not null && driver.Tracing!.PortTags.Contains(name))
            {
                port = Convert.ToInt32(value, CultureInfo.InvariantCulture);
            }
        }

        return host is null ? null : new HostAndPort(host, port);
    }
}
