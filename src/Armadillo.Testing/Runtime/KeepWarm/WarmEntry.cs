using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Standby;

/// <summary>An entry in the user's list of topologies that wait for the next run of their tests.</summary>
internal sealed record WarmEntry
{
    /// <summary>Released versions store their entries under this name.</summary>
    private const string Folder = "standby";

    /// <summary>Path of the guardian's socket and of this entry, without extension.</summary>
    [JsonIgnore]
    public string Path { get; private init; } = System.IO.Path.Combine(UserDirectory.Path, Folder, Guid.NewGuid().ToString("N")[..12]);

    public required string Name { get; init; }

    public required string ServerDescription { get; init; }

    /// <summary>Directory of the test assembly.</summary>
    public required string Project { get; init; }

    /// <summary>Name of the fixture's class.</summary>
    public required string Fixture { get; init; }

    /// <summary>Directory of the topology.</summary>
    public required string Directory { get; init; }

    public required ProcessIdentity Guardian { get; init; }

    /// <summary>When the guardian ends the servers.</summary>
    public required DateTimeOffset Until { get; init; }

    /// <summary>Those that are processes of the guardian.</summary>
    public required IReadOnlyList<WarmServer> Servers { get; init; }

    /// <summary>The names of those that have done their work and ended.</summary>
    /// <remarks>Entries of release 28be4379 lack it, and the generated JSON reader then assigns null.</remarks>
    public IReadOnlyCollection<string> CompletedServers { get; init => field = value ?? []; } = [];

    /// <summary>Those in containers; null when there are none.</summary>
    public WarmContainers? Containers { get; init; }

    /// <summary>The ports of each server.</summary>
    public required IReadOnlyDictionary<string, IReadOnlyList<KeyValuePair<string, int>>> Ports { get; init; }

    /// <summary>The port of the link for clients, for each server with one; null in the entry of an earlier version.</summary>
    public IReadOnlyDictionary<string, int>? LinkPorts { get; init; }

    /// <summary>What the spec was.</summary>
    public required IReadOnlyDictionary<string, string> Spec { get; init; }

    /// <summary>What the plan was.</summary>
    public required IReadOnlyDictionary<string, string> Plan { get; init; }

    /// <summary>The topologies that wait, in any order.</summary>
    public static IReadOnlyList<WarmEntry> List()
    {
        var entries = new List<WarmEntry>();
        var directory = System.IO.Path.Combine(UserDirectory.Path, Folder);
        if (System.IO.Directory.Exists(directory))
        {
            foreach (var file in System.IO.Directory.GetFiles(directory, "*.json"))
            {
                try
                {
                    var entry = JsonSerializer.Deserialize(
                        File.ReadAllText(file), WarmJson.Default.WarmEntry)! with
                    { Path = file[..^".json".Length] };
                    if (ProcessTable.IsRunning(entry.Guardian.Pid, entry.Guardian.StartTicks))
                    {
                        entries.Add(entry);
                    }
                    else
                    {
                        // The guardian was killed.
                        File.Delete(file);
                        File.Delete(entry.Path + ".sock");
                    }
                }
                catch (Exception e) when (e is IOException or JsonException)
                {
                    // It is being written or taken.
                }
            }
        }

        return entries;
    }

    /// <summary>Creates the directory of the entries.</summary>
    /// <exception cref="IOException">It belongs to another user.</exception>
    public static void CreateDirectory() => UserDirectory.Create(Folder);

    /// <summary>Adds the entry.</summary>
    public void Write()
    {
        // Renamed, so that nobody reads half of it.
        File.WriteAllText(Path + ".new", JsonSerializer.Serialize(this, WarmJson.Default.WarmEntry));
        File.Move(Path + ".new", Path + ".json");
    }

    /// <summary>Removes the entry. Only one process can do that.</summary>
    /// <returns>False when another one was faster.</returns>
    public bool TryTake()
    {
        try
        {
            File.Move(Path + ".json", Path + ".taken");
            File.Delete(Path + ".taken");
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Completes when the servers have ended and their files are deleted.</summary>
    public Task WaitUntilEndedAsync(CancellationToken cancellationToken = default) => ExternalProcess.WaitForExitAsync(Guardian, TimeProvider.System, cancellationToken);

    /// <summary>Ends the servers. The guardian deletes their files.</summary>
    public void End()
    {
        if (TryTake())
        {
            Refuse();
        }
    }

    /// <summary>Tells the guardian that nobody will take the servers.</summary>
    public void Refuse()
    {
        // Who connects and says nothing does not want them.
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(Path + ".sock"));
        }
        catch (SocketException)
        {
            // It has ended already.
        }
    }
}

[JsonSerializable(typeof(WarmEntry))]
internal sealed partial class WarmJson : JsonSerializerContext;
