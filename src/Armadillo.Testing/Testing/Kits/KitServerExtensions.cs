using System.ComponentModel;
using Armadillo.Testing.Events;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Kits;

/// <summary>What only kits ask a running server.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class KitServerExtensions
{
    /// <summary>Identifies the last launch, which ended all earlier connections; <see langword="null"/> before the first.</summary>
    public static object? GetLastRun(this Instance instance)
    {
        ArgumentNullException.ThrowIfNull(instance);
        return instance.Parts.Run;
    }

    /// <summary>Adds a note from a seed step to the timeline. A fixture also shows a warning on the console when it has started.</summary>
    /// <param name="instance">One of the instances that the step has received.</param>
    /// <param name="note">The note.</param>
    public static void AddNote(this IInstanceInfo instance, Note note)
    {
        ArgumentNullException.ThrowIfNull(instance);
        ArgumentNullException.ThrowIfNull(note);
        ((Instance)instance).Parts.Host.Events.Append(note with { Instance = instance.Name });
    }

    /// <summary>Adds a warning to the timeline, and shows it on the console unless the test run has shown the same one.</summary>
    public static void WarnOnce(this Instance instance, string text)
    {
        ArgumentNullException.ThrowIfNull(instance);
        ArgumentException.ThrowIfNullOrEmpty(text);
        instance.Parts.WarnOnce(text);
    }

    /// <summary>Runs a command in the container of a server.</summary>
    /// <param name="instance">The server.</param>
    /// <param name="command">Program and arguments.</param>
    /// <param name="sharedDirectory">A directory of the topology with the files that the command reads and writes. Default: none.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The exit code, and standard output followed by standard error.</returns>
    /// <exception cref="InvalidOperationException">The server does not run in a container.</exception>
    public static async Task<(int ExitCode, string Output)> RunInContainerAsync(
        this Instance instance, IReadOnlyList<string> command, string? sharedDirectory, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(instance);
        var result = await (((IInstanceInfo)instance).RunInContainerAsync(command, sharedDirectory, cancellationToken)
            ?? throw new InvalidOperationException($"{instance.Name} is not running in a container.")).ConfigureAwait(false);
        return (result.ExitCode, result.Output);
    }

    /// <summary>Restores the default headers of a client that the kit hands out, after each test that has the topology to itself.</summary>
    /// <param name="instance">The server that the client belongs to.</param>
    /// <param name="client">The client.</param>
    /// <param name="afterReset">Corrects headers that the kit maintains, for example a rotated token. Default: nothing.</param>
    public static void AddTestClient(this Instance instance, HttpClient client, Action? afterReset = null)
    {
        ArgumentNullException.ThrowIfNull(instance);
        ArgumentNullException.ThrowIfNull(client);
        instance.Parts.Clients.Add(client, afterReset);
    }

    /// <summary>Returns failure points at the requests to several servers, or to one database. They count their hits together.</summary>
    /// <param name="servers">The servers, all of one topology. Without any, no point can be set.</param>
    /// <param name="database">
    /// The database as <c>IFailurePointReader.Database</c> names it; <see langword="null"/> for all. Tests that run in parallel can set
    /// points for a database.
    /// </param>
    public static FailurePointSet GetFailurePoints(this IEnumerable<Instance> servers, string? database) =>
        new(target: null, new RequestScope([.. servers.Select(server => server.Parts.FailurePoints)], database));

    /// <summary>Returns whether a failure point is set at the requests to a server, which reaches only those that use its link.</summary>
    private static bool HasRequestFailurePoints(this Instance instance) =>
        instance.Parts.Host.RequestPoints.All.Any(point => point.IsOn && point.Scope.Servers.Contains(instance.Parts.FailurePoints));

    /// <summary>Empties the data directory in the container of a stopped server, if that has a copy of the one on this machine.</summary>
    /// <exception cref="InvalidOperationException">The container engine refused.</exception>
    public static Task ClearCopiedDataAsync(this Instance instance, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(instance);
        return instance.Parts.Run?.Process.RemoteDirectories?.ReplaceAsync(instance.Directories.Data, archive: null, [], cancellationToken)
            ?? Task.CompletedTask;
    }

    /// <summary>Returns whether a link reads the requests that tests send to a server.</summary>
    public static bool HasObservedLink(this Instance instance)
    {
        ArgumentNullException.ThrowIfNull(instance);
        return instance.Parts.FailurePoints.FindLinksOfTests() is [{ IsObserved: true }, ..];
    }

    /// <summary>Returns where the kit's clients must send a test's requests for a failure point or a recording; otherwise null.</summary>
    public static Uri? FindFailurePointLink(this Instance instance)
    {
        ArgumentNullException.ThrowIfNull(instance);
        if (instance.Parts.FailurePoints.FindLinksOfTests() is not [var link, ..])
        {
            return null;
        }

        if (!instance.HasRequestFailurePoints() && !instance.Parts.Host.RequestPoints.Links!.HasObserver(link))
        {
            return null;
        }

        return new UriBuilder(instance.ClientEndpoint!) { Port = link.Port }.Uri;
    }

    /// <summary>Whether tests use the topology in parallel, each only with something of its own.</summary>
    /// <remarks>False while the resources of a test on shared data are created, because it gets those that it would get alone.</remarks>
    public static bool IsShared(this Topology topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        return topology.Parts.Use is { IsShared: true, IsCallerOnSharedData.Value: false };
    }

    /// <summary>Refuses what would disturb the other tests of a shared topology.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="operation">What the test wants, for the message.</param>
    /// <exception cref="InvalidOperationException">Other tests use the topology. The message says how to have it alone.</exception>
    public static void ThrowIfShared(this Topology topology, string operation)
    {
        ArgumentNullException.ThrowIfNull(topology);
        topology.Parts.Use.ThrowIfShared(operation);
    }

    /// <summary>Notes that the migrations have created something that the copy for a test would lack, such as a second database.</summary>
    /// <param name="instance">The server.</param>
    public static void NoteUncopiedData(this Instance instance)
    {
        ArgumentNullException.ThrowIfNull(instance);
        File.WriteAllText(GetUncopiedDataMark(instance), "");
    }

    internal static bool HasUncopiedData(Instance instance) => File.Exists(GetUncopiedDataMark(instance));

    /// <summary>A file, so that a server that is kept warm still has it.</summary>
    private static string GetUncopiedDataMark(Instance instance) => Path.Combine(instance.Directories.Root, "has-uncopied-data");
}
