using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Workspaces;

/// <summary>A private temporary directory with an owner file, by which later processes recognize it as ours and as abandoned.</summary>
internal sealed partial class MarkedDirectory : IDisposable
{
    private readonly WorkspaceLock _lock;

    /// <param name="prefix">The beginning of its name. The rest is short, because the path of a socket in it is limited.</param>
    public MarkedDirectory(string prefix)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"{prefix}{Environment.ProcessId}-{Guid.NewGuid().ToString("N")[..8]}");
        FullName = Path.Combine(Path.GetTempPath(), name);
        PrivateFile.CreateDirectory(FullName);
        _lock = WorkspaceLock.Claim(FullName);
    }

    public string FullName { get; }

    /// <summary>Deletes the directories with this prefix that their processes have left behind.</summary>
    /// <param name="prefix">What they were created with.</param>
    /// <param name="minAge">Younger ones stay. Must not be zero, because a look at a new owner file would take its lock.</param>
    public static void DeleteAbandoned(string prefix, TimeSpan minAge)
    {
        foreach (var directory in Directory.GetDirectories(Path.GetTempPath(), prefix + "*"))
        {
            if (GeneratedSuffix().IsMatch(Path.GetFileName(directory.AsSpan())[prefix.Length..]) && WorkspaceLock.Marks(directory)
                && TimeProvider.System.GetUtcNow() - WorkspaceLock.GetKeptTimeUtc(directory) > minAge
                && WorkspaceLock.ReadStatus(directory) == WorkspaceStatus.Abandoned)
            {
                // Another process may be deleting it, too.
                FileErrors.Ignore(() => WritableDirectory.DeleteWorkspace(directory));
            }
        }
    }

    public void Delete()
    {
        // Windows cannot delete an open file. Without the lock, another process may delete the directory first.
        Dispose();
        FileErrors.Ignore(() => WritableDirectory.DeleteWorkspace(FullName));
    }

    /// <summary>Leaves the directory to <see cref="DeleteAbandoned"/>.</summary>
    public void Dispose() => _lock.Dispose();

    [GeneratedRegex("^[0-9]+-[0-9a-f]{8}$")]
    private static partial Regex GeneratedSuffix();
}
