using System.Text;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Workspaces;

/// <summary>Whether a directory is still in use.</summary>
internal enum WorkspaceStatus
{
    /// <summary>In use, or unknown.</summary>
    InUse,

    /// <summary>The process that owned it is dead.</summary>
    Abandoned,

    /// <summary>Its topology has ended and asked to keep it.</summary>
    Kept,
}

/// <summary>
/// The file that marks a directory as in use. Its process holds a lock on it, which the kernel releases when the process ends; a pid would mean
/// nothing in another container or on another host that shares the directory. The first line has the boot id of its machine, since a file
/// system may show only the locks taken on the same machine; a second line says why the directory was kept.
/// </summary>
internal sealed class WorkspaceLock : IDisposable
{
    internal const string FileName = ".owner";
    private const string KeptPrefix = "kept: ";
    private const string HandedOver = "handed over";
    private static readonly TimeSpan _takeOverTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Who takes a directory over does so at once. After this time it has died.</summary>
    private static readonly TimeSpan _handOverTimeout = TimeSpan.FromMinutes(10);

    private static readonly string BootId =
        FileErrors.ReadOr(Environment.MachineName, static () => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim());

    private readonly FileStream _file;

    private WorkspaceLock(FileStream file) => _file = file;

    public static WorkspaceLock Claim(string directory)
    {
        var path = Path.Combine(directory, FileName);
        var workspaceLock = new WorkspaceLock(Lock(path, FileMode.CreateNew));
        workspaceLock.WriteOwner(path);
        return workspaceLock;
    }

    /// <summary>Claims a directory that its owner has handed over.</summary>
    /// <exception cref="IOException">Somebody else has claimed or deleted it.</exception>
    public static WorkspaceLock TakeOver(string directory)
    {
        var path = Path.Combine(directory, FileName);
        FileStream? file = null;

        // A test host that looks whether the directory is in use locks the file for a moment.
        _ = SpinWait.SpinUntil(() => (file = TryLock(path)) is not null || !File.Exists(path), _takeOverTimeout);
        var workspaceLock = new WorkspaceLock(file ?? throw new IOException($"'{directory}' is used by another process, or was deleted."));
        file.SetLength(0);
        workspaceLock.WriteOwner(path);
        return workspaceLock;
    }

    public static bool Exists(string directory) => File.Exists(Path.Combine(directory, FileName));

    /// <summary>Whether the directory itself has an owner file. A symbolic link to such a directory is the user's.</summary>
    public static bool Marks(string directory) => Exists(directory) && new DirectoryInfo(directory).LinkTarget is null;

    public static WorkspaceStatus ReadStatus(string directory) => FileErrors.ReadOr(WorkspaceStatus.InUse, () =>
    {
        using var file = Lock(Path.Combine(directory, FileName), FileMode.Open);
        using var reader = new StreamReader(file);
        var system = reader.ReadLine();
        if (reader.ReadLine()?.StartsWith(KeptPrefix, StringComparison.Ordinal) == true)
        {
            return WorkspaceStatus.Kept;
        }

        var age = TimeProvider.System.GetUtcNow() - File.GetLastWriteTimeUtc(file.Name);
        return system == BootId || (system == HandedOver && age > _handOverTimeout) ? WorkspaceStatus.Abandoned : WorkspaceStatus.InUse;
    });

    public static DateTime GetKeptTimeUtc(string directory) => File.GetLastWriteTimeUtc(Path.Combine(directory, FileName));

    public void MarkKept(string reason) => Write($"{KeptPrefix}{reason.ReplaceLineEndings(" ")}");

    /// <summary>Gives the directory to whoever takes it over. Until then it counts as in use.</summary>
    public void HandOver()
    {
        _file.SetLength(0);
        Write(HandedOver);
        Dispose();
    }

    public void Dispose() => _file.Dispose();

    private static FileStream Lock(string path, FileMode mode) => new(path, mode, FileAccess.ReadWrite, FileShare.None);

    private static FileStream? TryLock(string path)
    {
        try
        {
            return Lock(path, FileMode.Open);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static bool IsLocked(string path)
    {
        using var file = TryLock(path);
        return file is null;
    }

    /// <summary>Some file systems have no locks, and .NET can be configured not to use them; then a missing lock proves nothing.</summary>
    private void WriteOwner(string path) => Write(IsLocked(path) ? BootId : "without lock");

    private void Write(string line)
    {
        _file.Write(Encoding.UTF8.GetBytes(line + "\n"));
        _file.Flush();
    }
}
