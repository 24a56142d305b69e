using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Changes;

namespace Armadillo.Testing.ArangoDb;

public abstract partial class ArangoTopology
{
    internal const string LogLevelRoute = "/_admin/log/level";

    /// <summary>Changes the log level of a topic on running servers.</summary>
    /// <param name="topic">For example <c>agency</c>, <c>replication</c> or <c>requests</c>.</param>
    /// <param name="level">The least severe level that is logged.</param>
    /// <param name="servers">Default: all running servers.</param>
    /// <param name="cancellationToken">Cancels the change.</param>
    /// <returns>The change. Disposing it restores the previous levels; otherwise that happens after the test.</returns>
    /// <exception cref="ArgumentException">There is no such topic; the message lists the valid ones.</exception>
    public Task<TemporaryChange> SetLogLevelAsync(string topic, ArangoLogLevel level, ServerSelection? servers = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(topic);
        var selected = (servers ?? ServerSelection.Running).SelectFrom(Servers);
        var previousLevels = new Dictionary<(ArangoServer Server, string Topic), string>();
        return Changes.ApplyAsync(
            $"log level {topic}={level.ToString().ToLowerInvariant()} of {string.Join(", ", selected.Select(s => s.Name))}",
            token => Changes.LogLevels.ApplyAsync(previousLevels, SetAllAsync, token),
            token => Changes.LogLevels.UndoAsync(previousLevels, RestoreAllAsync, token),
            cancellationToken);

        async Task SetAllAsync(CancellationToken token)
        {
            var levels = await Task.WhenAll(selected.Select(server => ReadLogLevelAsync(server, topic, token))).ConfigureAwait(false);
            foreach (var (server, previousLevel) in selected.Zip(levels))
            {
                previousLevels[(server, topic)] = previousLevel;
            }

            await Task.WhenAll(selected.Select(server => SetAsync(server, $"{level}".ToUpperInvariant(), token))).ConfigureAwait(false);
        }

        // A restart also resets them to those of the command line.
        Task RestoreAllAsync(CancellationToken token) => Task.WhenAll(
            TemporaryChanges.SelectRunning(previousLevels.Keys.Select(key => key.Server)).Select(server => RestoreAsync(server, token)));

        async Task RestoreAsync(ArangoServer server, CancellationToken token)
        {
            var current = server.IsExternal ? await ReadLogLevelAsync(server, topic, token).ConfigureAwait(false) : null;
            if (current is not null && !current.Equals($"{level}", StringComparison.OrdinalIgnoreCase))
            {
                Changes.NoteLeftAlone($"the log level of {topic} on {server.Name}");
                return;
            }

            await SetAsync(server, previousLevels[(server, topic)], token).ConfigureAwait(false);
        }

        Task<ArangoResponse> SetAsync(ArangoServer server, string value, CancellationToken token) =>
            server.SendOrThrowAsync(HttpMethod.Put, LogLevelRoute, new JsonObject { [topic] = value }, token);
    }

    private static async Task<string> ReadLogLevelAsync(ArangoServer server, string topic, CancellationToken cancellationToken)
    {
        var topics = await server.GetAsync(LogLevelRoute, cancellationToken).ConfigureAwait(false);
        return topics[topic]?.ToString() ?? throw new ArgumentException(
            $"{server.Name} has no log topic '{topic}'. The topics are: {string.Join(", ", topics.AsObject().Select(t => t.Key))}.", nameof(topic));
    }
}

/// <summary>arangod's log levels.</summary>
public enum ArangoLogLevel
{
    /// <summary>Errors that end the server.</summary>
    Fatal,

    /// <summary>Errors after which the server continues.</summary>
    Error,

    /// <summary>Conditions that may lead to errors.</summary>
    Warning,

    /// <summary>What administrators want to know.</summary>
    Info,

    /// <summary>What developers want to know.</summary>
    Debug,

    /// <summary>The most detailed messages.</summary>
    Trace,
}
