using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing;

/// <summary>Parent directory of all topologies. Deletes what dead test hosts left behind.</summary>
internal sealed partial class WorkspaceRoot(string? directory, Retention retention, int maxKept, TimeProvider time)
{
    private const string Prefix = "armadillo-";
    private readonly string _directory = Path.GetFullPath(directory ?? Path.GetTempPath());
    private int _swept;

    /// <summary>Creates the directory of one topology, readable by its user only.</summary>
    /// <exception cref="WorkspaceException">The root cannot be written to.</exception>
    public Workspace Create(string topologyName) => Create(topologyName, isRetry: false);

    /// <summary>Takes over the directory of a topology whose servers still run.</summary>
    /// <exception cref="IOException">Somebody else has it.</exception>
    public Workspace TakeOver(string path) => new(path, retention, WorkspaceLock.TakeOver(path));

    /// <summary>Returns the directories of topologies. A copy or a renamed one is the user's, although it has an owner file.</summary>
    public static IEnumerable<string> FindWorkspaces(string root) => Directory.EnumerateDirectories(root, Prefix + "*").Where(IsWorkspace);

    public static bool IsWorkspace(string path) => GeneratedName().IsMatch(Path.GetFileName(path)) && WorkspaceLock.Marks(path);

    private Workspace Create(string topologyName, bool isRetry)
    {
        var stamp = time.GetUtcNow().ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture);
        var unique = Guid.NewGuid().ToString("N")[..6];
        var path = Path.Combine(_directory, $"{Prefix}{SafeName.From(topologyName)}-{stamp}-{unique}");
        WorkspaceLock workspaceLock;
        try
        {
            PrivateFile.CreateDirectory(path);
            workspaceLock = WorkspaceLock.Claim(path);
        }
        catch (IOException) when (!isRetry && WorkspaceLock.Exists(path))
        {
            // Another test host has just looked whether the directory is in use, which locks the file for a moment.
            WritableDirectory.DeleteWorkspace(path);
            return Create(topologyName, isRetry: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new WorkspaceException(
                $"No workspace can be made in '{_directory}' ({e.Message}). Set the option RootDirectory to a directory that can be written to.", e);
        }

        if (Interlocked.Exchange(ref _swept, 1) == 0)
        {
            Sweep(path);
        }

        return new Workspace(path, retention, workspaceLock);
    }

    /// <summary>
    /// Deletes what dead test hosts left behind, and of the kept directories the oldest beyond the limit. Done before the first topology
    /// only: what this run keeps is there when somebody reads its report.
    /// </summary>
    private void Sweep(string newDirectory)
    {
        var candidates = FindWorkspaces(_directory).Where(d => d != newDirectory).ToLookup(WorkspaceLock.ReadStatus);
        var surplus = candidates[WorkspaceStatus.Kept].OrderByDescending(WorkspaceLock.GetKeptTimeUtc).Skip(maxKept).ToList();
        foreach (var directory in candidates[WorkspaceStatus.Abandoned].Concat(surplus.Where(d => !ProcessTable.HasProcessIn(d))))
        {
            // One that cannot be deleted is left to the next run.
            FileErrors.Ignore(() => WritableDirectory.DeleteWorkspace(directory));
        }
    }

    [GeneratedRegex($"^{Prefix}[A-Za-z0-9._-]+-[0-9]{{8}}-[0-9]{{6}}-[0-9a-f]{{6}}$")]
    private static partial Regex GeneratedName();
}

/// <summary>A directory could not be created.</summary>
public sealed class WorkspaceException(string message, Exception innerException) : Exception(message, innerException);
