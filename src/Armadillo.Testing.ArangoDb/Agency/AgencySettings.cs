using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Changes;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Agency;

/// <summary>Changes settings of running agents (PUT /_api/agency/config, arangod 3.12).</summary>
/// <remarks>The route is undocumented. ArangoDB's own tests set the delays in this way, which exist since 3.10.2.</remarks>
internal sealed class AgencySettings(IReadOnlyList<ArangoServer> agents, TemporaryChanges changes)
{
    private const string Route = "/_api/agency/config";

    /// <summary>Names of the settings in the response of GET, which does not contain the delays.</summary>
    private static readonly Dictionary<string, string> ConfigurationKeys = new() { ["okThreshold"] = "supervision ok threshold", ["gracePeriod"] = "supervision grace period" };

    /// <summary>Whole seconds; arangod drops a fraction.</summary>
    private static readonly Dictionary<string, string> DelayOptions = new()
    {
        ["delayAddFollower"] = "--agency.supervision-delay-add-follower",
        ["delayFailedFollower"] = "--agency.supervision-delay-failed-follower",
    };

    /// <summary>The delays that were set, and in which process. A restarted agent has those of its command line.</summary>
    private readonly ConcurrentDictionary<(string Agent, string Name), (double Seconds, object? Run)> _delays = new();

    public async Task<TemporaryChange> ChangeAsync(IReadOnlyList<(string Name, TimeSpan? Value)> settings, CancellationToken cancellationToken)
    {
        var newValues = settings.Where(s => s.Value is not null).ToDictionary(s => s.Name, s => DelayOptions.ContainsKey(s.Name) ? Math.Ceiling(s.Value!.Value.TotalSeconds) : s.Value!.Value.TotalSeconds);
        if (newValues.Count == 0 || newValues.Values.Any(seconds => seconds < 0))
        {
            throw new ArgumentException("Set at least one value; none may be negative.");
        }

        var changedAgents = GetRunningAgents();
        if (changedAgents[0].IsExternal && newValues.Keys.Any(DelayOptions.ContainsKey))
        {
            throw new TestSkippedException("the agency is run by others and does not report its delays, so they could not be restored");
        }

        var previousValues = new Dictionary<string, double>();
        return await changes.ApplyAsync(
            $"agency configured with {string.Join(", ", newValues.Select(s => FormattableString.Invariant($"{s.Key} {s.Value} s")))}",
            token => changes.AgencySettings.ApplyAsync(previousValues, SetAllAsync, token),
            token => changes.AgencySettings.UndoAsync(previousValues, RestoreAllAsync, token),
            cancellationToken).ConfigureAwait(false);

        async Task SetAllAsync(CancellationToken token)
        {
            var config = (await changedAgents[0].GetAsync(Route, token).ConfigureAwait(false))["configuration"];
            foreach (var name in newValues.Keys)
            {
                previousValues[name] = ConfigurationKeys.TryGetValue(name, out var key)
                    ? config?[key]?.GetValue<double>() ?? 0
                    : GetDelay(changedAgents[0], name);
            }

            await SendAsync(changedAgents, newValues, token).ConfigureAwait(false);
        }

        // Nothing was set if the previous values could not be read.
        Task RestoreAllAsync(CancellationToken token) => previousValues.Count == 0
            ? Task.CompletedTask
            : Task.WhenAll(TemporaryChanges.SelectRunning(changedAgents).Select(agent => RestoreAsync(agent, token)));

        async Task RestoreAsync(ArangoServer agent, CancellationToken token)
        {
            var values = new Dictionary<string, double>(previousValues);
            if (agent.IsExternal)
            {
                var current = (await agent.GetAsync(Route, token).ConfigureAwait(false))["configuration"];
                foreach (var name in newValues.Keys.Where(name => current?[ConfigurationKeys[name]]?.GetValue<double>() != newValues[name]))
                {
                    values.Remove(name);
                    changes.NoteLeftAlone($"the setting {name} of {agent.Name}");
                }
            }

            if (values.Count > 0)
            {
                await SendAsync([agent], values, token).ConfigureAwait(false);
            }
        }
    }

    private Task SendAsync(IEnumerable<ArangoServer> runningAgents, Dictionary<string, double> settings, CancellationToken cancellationToken) => Task.WhenAll(runningAgents.Select(async agent =>
    {
        var response = await agent.SendAsync(HttpMethod.Put, Route, new JsonObject(settings.Select(s => KeyValuePair.Create(s.Key, (JsonNode?)s.Value))), cancellationToken).ConfigureAwait(false);
        if (!response.IsSuccess)
        {
            throw new AgencyException($"PUT {Route} at {agent.Name}: {response}") { Response = response };
        }

        foreach (var (name, seconds) in settings.Where(setting => DelayOptions.ContainsKey(setting.Key)))
        {
            _delays[(agent.Name, name)] = (seconds, agent.Instance.GetLastRun());
        }
    }));

    private double GetDelay(ArangoServer agent, string name) =>
        _delays.TryGetValue((agent.Name, name), out var delay) && delay.Run == agent.Instance.GetLastRun()
            ? delay.Seconds
            : ReadStartupDelay(agent, name);

    /// <summary>Returns the value on the command line of an agent, in seconds. arangod's default is 0.</summary>
    private static double ReadStartupDelay(ArangoServer agent, string name) => agent.Instance.Plan.Arguments.Select(argument => argument.Split('=', 2))
        .Where(parts => parts[0] == DelayOptions[name] && parts.Length == 2)
        .Select(parts => double.Parse(parts[1], CultureInfo.InvariantCulture)).LastOrDefault();

    /// <summary>Returns the running agents. One that starts later begins with the settings of its command line.</summary>
    private List<ArangoServer> GetRunningAgents() => agents.Where(agent => agent.State == InstanceState.Running).ToList() is { Count: > 0 } running
        ? running
        : throw new AgencyException($"No agent runs: {string.Join(", ", agents)}.");
}
