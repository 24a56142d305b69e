using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Bundles;

/// <summary>An entry in the user's list of running topologies with a live page.</summary>
internal sealed record TopologyPageEntry(string Name, string ServerDescription, string Directory, int Pid, DateTimeOffset StartedAt, Uri Address, string Token)
{
    [JsonIgnore]
    public Uri AddressWithToken => new(Address, $"?token={Token}");

    private string FilePath => Path.Combine(UserDirectory.Path, string.Create(CultureInfo.InvariantCulture, $"{Address.Port}.json"));

    /// <summary>Adds an entry, which is valid until this process exits.</summary>
    public static TopologyPageEntry Register(string name, string serverDescription, string directory, Uri address, string token)
    {
        var entry = new TopologyPageEntry(name, serverDescription, directory, Environment.ProcessId, TimeProvider.System.GetUtcNow(), address, token);
        UserDirectory.Create();
        File.WriteAllText(entry.FilePath, JsonSerializer.Serialize(entry, TopologyPageEntryJson.Default.TopologyPageEntry));
        return entry;
    }

    /// <summary>The entries of processes that still run, oldest first.</summary>
    public static IReadOnlyList<TopologyPageEntry> List()
    {
        var entries = new List<TopologyPageEntry>();
        if (System.IO.Directory.Exists(UserDirectory.Path))
        {
            foreach (var file in System.IO.Directory.GetFiles(UserDirectory.Path, "*.json"))
            {
                try
                {
                    var entry = JsonSerializer.Deserialize(File.ReadAllText(file), TopologyPageEntryJson.Default.TopologyPageEntry);
                    if (entry is not { Address.IsAbsoluteUri: true, Token: not null, Directory: not null } || entry.FilePath != file)
                    {
                        // Somebody else's file.
                        continue;
                    }

                    if (entry.IsRunning())
                    {
                        entries.Add(entry);
                    }
                    else
                    {
                        File.Delete(file);
                    }
                }
                catch (Exception e) when (e is IOException or JsonException)
                {
                    // It is being written or removed.
                }
            }
        }

        return [.. entries.OrderBy(entry => entry.StartedAt)];
    }

    public void Remove()
    {
        try
        {
            File.Delete(FilePath);
        }
        catch (DirectoryNotFoundException)
        {
            // Somebody has emptied the directory for temporary files.
        }
    }

    /// <summary>Compares the start time too, because the pid may have been reused.</summary>
    private bool IsRunning()
    {
        try
        {
            using var process = System.Diagnostics.Process.GetProcessById(Pid);
            return !process.HasExited && process.StartTime <= StartedAt;
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }
}

[JsonSerializable(typeof(TopologyPageEntry))]
internal sealed partial class TopologyPageEntryJson : JsonSerializerContext;
