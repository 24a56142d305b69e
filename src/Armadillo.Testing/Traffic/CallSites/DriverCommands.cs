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
    private readonly ConcurrentDictionary<Activity, Sender> _running = [];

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
            ActivityStopped = activity => _running.TryRemove(activity, out _),
        };
        AppDomain.CurrentDomain.FirstChanceException += Withdraw;
        HookBoundary.Listen(SiteSource.Purpose, _listener);
    }

    /// <summary>Returns the lines of the commands that may have sent the request that has just arrived on a connection.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="isCommand">Whether the request is a command, and no preparation of the connection for one.</param>
    public List<Sender> Claim(DriverConnection connection, bool isCommand)
    {
        if (_announced.TryRemove(connection, out var command))
        {
            return [command.Sender];
        }

        var candidates = _running
            .Where(running => FindConnection(_drivers[running.Key.Source.Name], running.Key.TagObjects) == connection).ToList();

        // On a shared connection, the next command may arrive before its own activity names that connection.
        foreach (var (activity, sender) in isCommand ? candidates : [])
        {
            _running.TryUpdate(activity, newValue: default, sender);
        }

        return candidates.ConvertAll(running => running.Value);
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

    private static long? FindNumber(IEnumerable<KeyValuePair<string, object?>> tags, IReadOnlyList<string> names)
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
            _running[activity] = _sites.Take();
        }
    }

    /// <summary>A command that fails before it is sent, as for a missing parameter, must not leave its line to another request.</summary>
    private void Withdraw(object? sender, FirstChanceExceptionEventArgs e)
    {
        if (_lastAnnounced.Value is { } command)
        {
            _announced.TryRemove(KeyValuePair.Create(command.Connection, command));
        }
    }

    private sealed class AnnouncedCommand(DriverConnection connection, Sender sender)
    {
        public DriverConnection Connection => connection;

        public Sender Sender => sender;
    }
}
