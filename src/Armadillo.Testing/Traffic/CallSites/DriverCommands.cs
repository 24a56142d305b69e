using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.ExceptionServices;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.CallSites;

/// <summary>Knows from the activities of drivers which line uses each of their connections.</summary>
internal sealed class DriverCommands : IDisposable
{
    /// <summary>Not every driver traces how it opens a connection, but the runtime does, before the first await.</summary>
    private static readonly string[] _networkSources = ["Experimental.System.Net.Sockets", "Experimental.System.Net.NameResolution"];

    private readonly SiteSource _sites;
    private readonly Dictionary<string, DriverTracing> _drivers;
    private readonly IReadOnlySet<int> _ports;
    private readonly ActivityListener _listener;

    /// <summary>The commands without an activity, whose end is not reported. Each counts for the next request of its connection.</summary>
    private readonly ConcurrentDictionary<DriverConnection, AnnouncedCommand> _announced = [];

    private readonly AsyncLocal<AnnouncedCommand?> _lastAnnounced = new();
    private readonly ConcurrentDictionary<Activity, RunningCommand> _running = [];
    private volatile bool _hasMissedCommand;

    /// <param name="sites">Takes the stacks.</param>
    /// <param name="drivers">The drivers, each with a source of its own.</param>
    /// <param name="ports">The ports of the swept servers.</param>
    public DriverCommands(SiteSource sites, IEnumerable<DriverTracing> drivers, IReadOnlySet<int> ports)
    {
        (_sites, _drivers, _ports) = (sites, drivers.ToDictionary(driver => driver.SourceName), ports);
        _listener = new ActivityListener
        {
            ShouldListenTo = source => _drivers.ContainsKey(source.Name) || _networkSources.Contains(source.Name),
            Sample = Sample,
            ActivityStarted = OnStarted,
            ActivityStopped = OnStopped,
        };
        AppDomain.CurrentDomain.FirstChanceException += Withdraw;
        HookBoundary.Listen(SiteSource.Purpose, _listener);
    }

    /// <summary>
    /// Whether a command of the watched action has ended without a request. A driver that multiplexes names the connection too late, so
    /// the request may have been taken for that of another command.
    /// </summary>
    public bool HasMissedCommand => _hasMissedCommand;

    /// <summary>Returns the lines of the commands that may have sent the request that has just arrived on a connection.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="isCommand">Whether the request is a command, and no preparation of the connection for one.</param>
    public List<Sender> Claim(DriverConnection connection, bool isCommand)
    {
        if (_announced.TryRemove(connection, out var command))
        {
            return [command.Sender];
        }

        var senders = new List<Sender>();
        foreach (var (activity, running) in _running)
        {
            if (FindConnection(activity) == connection)
            {
                senders.Add(running.Sender);
                running.HasRequest = true;
                if (isCommand)
                {
                    // On a shared connection, the next command may arrive before its own activity names that connection.
                    running.Sender = default;
                }
            }
        }

        return senders;
    }

    public void Dispose()
    {
        _listener.Dispose();
        AppDomain.CurrentDomain.FirstChanceException -= Withdraw;
    }

    private static DriverConnection? FindConnection(DriverTracing driver, IEnumerable<KeyValuePair<string, object?>> tags)
    {
        if (FindNumber(tags, driver.PortTags) is { } port && FindNumber(tags, driver.SessionIdTags) is { } session)
        {
            return new DriverConnection((int)port, session);
        }

        return null;
    }

    public static long? FindNumber(IEnumerable<KeyValuePair<string, object?>> tags, IReadOnlyList<string> names)
    {
        var text = Convert.ToString(tags.FirstOrDefault(tag => names.Contains(tag.Key)).Value, CultureInfo.InvariantCulture);
        return long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>An activity is asked for only where nothing else names the connection, and is never marked as recorded.</summary>
    private ActivitySamplingResult Sample(ref ActivityCreationOptions<ActivityContext> options)
    {
        var (driver, name, tags) = (_drivers.GetValueOrDefault(options.Source.Name), options.Name, options.Tags ?? []);
        if (driver?.NeedsActivity?.Invoke(name, tags) == true)
        {
            return ActivitySamplingResult.AllData;
        }

        if (driver is null || FindConnection(driver, tags) is not { } connection)
        {
            _sites.Remember();
        }
        else if (_ports.Contains(connection.Port))
        {
            _lastAnnounced.Value = _announced[connection] = new AnnouncedCommand(connection, _sites.Take());
        }

        return ActivitySamplingResult.None;
    }

    /// <summary>This is also called for the activities that only other listeners have asked for.</summary>
    private void OnStarted(Activity activity)
    {
        if (_drivers.GetValueOrDefault(activity.Source.Name)?.NeedsActivity?.Invoke(activity.OperationName, activity.TagObjects) == true)
        {
            _running[activity] = new RunningCommand { Sender = _sites.Take() };
        }
    }

    private void OnStopped(Activity activity)
    {
        if (_running.TryRemove(activity, out var command) && command is { HasRequest: false, Sender.Origin: WorkOrigin.Watched }
            && FindConnection(activity) is { } connection && _ports.Contains(connection.Port))
        {
            _hasMissedCommand = true;
        }
    }

    private DriverConnection? FindConnection(Activity activity) => FindConnection(_drivers[activity.Source.Name], activity.TagObjects);

    /// <summary>A command that fails before it is sent, as for a missing parameter, must not leave its line to another request.</summary>
    private void Withdraw(object? sender, FirstChanceExceptionEventArgs e)
    {
        if (_lastAnnounced.Value is { } command)
        {
            _announced.TryRemove(KeyValuePair.Create(command.Connection, command));
        }
    }

    private sealed class RunningCommand
    {
        public Sender Sender { get; set; }

        public bool HasRequest { get; set; }
    }

    private sealed class AnnouncedCommand(DriverConnection connection, Sender sender)
    {
        public DriverConnection Connection => connection;

        public Sender Sender => sender;
    }
}
