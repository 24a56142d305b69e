using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.ForeignServers;

/// <summary>A connection that an application has opened or used.</summary>
/// <param name="Address">The address, with a port.</param>
/// <param name="Driver">A server of the fixture whose driver has reported the connection; null for a socket.</param>
/// <param name="HasFailed">Whether the attempt to connect has failed.</param>
internal readonly record struct ObservedConnection(HostAndPort Address, FixtureServer? Driver, bool HasFailed = false)
{
    /// <summary>Whether the caller is test code, which may or may not be calling a service of the application.</summary>
    public bool IsOfTest { get; init; }
}

/// <summary>
/// Reports the activities of sockets and drivers to the <see cref="ApplicationWatch"/> of the calling code. Sockets show new connections
/// of any driver, and drivers also show pooled connections. There is one listener for each source, however many applications run.
/// </summary>
internal static class ConnectionListener
{
    private const string Purpose = "check which server an application uses";
    private const string SocketSource = "System.Net.Sockets";
    private const string CallerProperty = "armadillo.caller";

    private static readonly ConcurrentDictionary<string, Lazy<ActivityListener>> _listeners = [];

    public static void Listen(IEnumerable<string> driverSources)
    {
        foreach (var source in driverSources.Append(SocketSource))
        {
            _ = _listeners.GetOrAdd(source, static name => new Lazy<ActivityListener>(() => Register(name))).Value;
        }
    }

    private static ActivityListener Register(string source)
    {
        var listener = source == SocketSource ? CreateForSockets() : CreateForDriver(source);
        HookBoundary.Listen(Purpose, listener);
        return listener;
    }

    private static ActivityListener CreateForSockets() => new()
    {
        ShouldListenTo = static source => source.Name.EndsWith(SocketSource, StringComparison.Ordinal),
        Sample = static (ref _) => ApplicationWatch.Current is null ? ActivitySamplingResult.None : ActivitySamplingResult.AllData,

        // The activity may end outside the execution context of the caller.
        ActivityStarted = static activity => activity.SetCustomProperty(CallerProperty, ExecutionContext.Capture()),
        ActivityStopped = static activity =>
        {
            if (activity.GetCustomProperty(CallerProperty) is ExecutionContext caller)
            {
                ExecutionContext.Run(caller, static state => OnSocketConnected((Activity)state!), activity);
            }
        },
    };

    private static ActivityListener CreateForDriver(string name) => new()
    {
        ShouldListenTo = source => source.Name == name,
        Sample = SampleDriver,
        ActivityStopped = OnDriverStopped,
    };

    private static void OnSocketConnected(Activity activity)
    {
        if (IPAddress.TryParse(activity.GetTagItem("network.peer.address") as string, out var host)
            && activity.GetTagItem("network.peer.port") is int port)
        {
            var address = new HostAndPort($"{(host.IsIPv4MappedToIPv6 ? host.MapToIPv4() : host)}", port);
            var hasFailed = activity.Status == ActivityStatusCode.Error;
            ApplicationWatch.Current?.Check(new ObservedConnection(address, Driver: null, hasFailed), canRefuse: false);
        }
    }

    private static ActivitySamplingResult SampleDriver(ref ActivityCreationOptions<ActivityContext> options)
    {
        if (ApplicationWatch.Current is not { } watch)
        {
            return ActivitySamplingResult.None;
        }

        if (watch.FindDriver(options.Source.Name) is not { Tracing: { } tracing } driver)
        {
            watch.CheckCommand(options.Source.Name);
            return ActivitySamplingResult.None;
        }

        var tags = options.Tags ?? [];
        if (FindAddress(driver, tags) is { } address)
        {
            // The command has not been sent yet.
            watch.Check(new ObservedConnection(address, driver), canRefuse: true);
            return ActivitySamplingResult.None;
        }

        watch.CheckCommand(options.Source.Name);
        var namesServerLater = tracing.NeedsActivity?.Invoke(options.Name, tags) is true
            || tracing.OpensConnection?.Invoke(options.Name) is true;
        return namesServerLater ? ActivitySamplingResult.AllData : ActivitySamplingResult.None;
    }

    private static void OnDriverStopped(Activity activity)
    {
        if (activity.Status != ActivityStatusCode.Error
            && ApplicationWatch.Current is { } watch
            && watch.FindDriver(activity.Source.Name) is { } driver
            && FindAddress(driver, activity.TagObjects) is { } address)
        {
            var canRefuse = driver.Tracing!.OpensConnection?.Invoke(activity.OperationName) is true;
            watch.Check(new ObservedConnection(address, driver), canRefuse);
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
