using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.Versioning;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Disks;

/// <summary>A tmpfs with the data directory of one instance, which can be made full.</summary>
/// <remarks>
/// The path of the data directory works on both sides of the namespace. It is a symbolic link to <c>.disk/data</c>. Inside, the tmpfs is
/// mounted at <c>.disk</c>; outside, that is an ordinary directory with a second link, which leads into the namespace through /proc.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle needs no disposal.")]
internal sealed class DataDisk
{
    private const string DataName = "data";

    /// <summary>The default of tmpfs: half of the memory. Only what is written takes any.</summary>
    private const string NormalSize = "50%";

    private readonly SemaphoreSlim _lock = new(1, 1);
    private readonly MountNamespace _namespace;
    private readonly InstanceDirectories _directories;
    private readonly string _outsidePath;
    private volatile Ballast? _ballast;
    private bool _isReleased;

    private DataDisk(MountNamespace mounts, InstanceDirectories directories, string outsidePath) =>
        (_namespace, _directories, _outsidePath) = (mounts, directories, outsidePath);

    /// <summary>What fills it; null while it has room.</summary>
    public Ballast? Ballast => _ballast;

    /// <summary>The data directory on the disk, as this process reaches it.</summary>
    public string DataPath => Path.Combine(_outsidePath, DataName);

    private string InsideDataPath => Path.Combine(_directories.Disk, DataName);

    /// <summary>Mounts the disk and moves the data directory to it. When that fails, the directory stays as it was.</summary>
    /// <exception cref="IOException">The system does not allow it.</exception>
    [SupportedOSPlatform("linux")]
    public static async Task<DataDisk> CreateAsync(
        MountNamespace mounts, InstanceDirectories directories, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(directories.Disk);

        // Also a trial of the way in which the server will be launched.
        var mountPoint = await mounts.RunAsync([.. mounts.AsCurrentUser(directories.Disk), "pwd", "-P"], cancellationToken)
            .ConfigureAwait(false);
        var disk = new DataDisk(mounts, directories, mounts.GetOutsidePath(mountPoint.TrimEnd('\n')));
        await mounts.RunAsync(["mount", "-t", "tmpfs", "-o", "mode=0755", "armadillo", directories.Disk], cancellationToken)
            .ConfigureAwait(false);
        try
        {
            // A trial, too: not every mount can do it.
            await disk.ResizeAsync(NormalSize, cancellationToken).ConfigureAwait(false);
            await disk.CopyAsync(directories.Data, disk.InsideDataPath, cancellationToken).ConfigureAwait(false);
        }
        catch (IOException)
        {
            await disk.UnmountAsync().ConfigureAwait(false);
            throw;
        }

        WritableDirectory.Delete(directories.Data);
        Directory.CreateSymbolicLink(disk.InsideDataPath, disk.DataPath);
        Directory.CreateSymbolicLink(directories.Data, Path.GetRelativePath(directories.Root, disk.InsideDataPath));

        // Copies of the data directory get the owner of this link.
        FileOwner.Copy(disk.DataPath, directories.Data);
        return disk;
    }

    /// <summary>Takes all free space. When it returns, a write has failed with ENOSPC.</summary>
    /// <returns>What fills the disk; null when it was full already.</returns>
    public async Task<Ballast?> FillAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        using var turn = await _lock.EnterAsync(cancellationToken).ConfigureAwait(false);
        ObjectDisposedException.ThrowIf(_isReleased, this);
        if (_ballast is not null)
        {
            return null;
        }

        // Not cancelled from here on: the disk must not stay small without a fault that says so.
        await ShrinkAsync().ConfigureAwait(false);
        try
        {
            return _ballast = new Ballast(Path.Combine(_outsidePath, "ballast"), time);
        }
        catch
        {
            await ResizeAsync(NormalSize, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Gives the disk its normal size. Does nothing when it is not full.</summary>
    public async Task FreeAsync(CancellationToken cancellationToken)
    {
        using var turn = await _lock.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_ballast is { } ballast)
        {
            // First, or it would grow to the normal size.
            await ballast.StopGrowingAsync().ConfigureAwait(false);
            await ResizeAsync(NormalSize, cancellationToken).ConfigureAwait(false);
            ballast.Dispose();
            _ballast = null;
        }
    }

    /// <summary>Removes the disk. No server may use it any more.</summary>
    /// <param name="keepsData">Whether the data directory becomes an ordinary one with the same content.</param>
    public async Task ReleaseAsync(bool keepsData)
    {
        using var turn = await _lock.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        _isReleased = true;
        if (_ballast is { } ballast)
        {
            await ballast.StopGrowingAsync().ConfigureAwait(false);
            ballast.Dispose();
            _ballast = null;
        }

        // The link names a file descriptor, whose number will be used again.
        File.Delete(InsideDataPath);

        // A server or a test may have replaced the link by a directory.
        if (new FileInfo(_directories.Data).LinkTarget is not null)
        {
            File.Delete(_directories.Data);
            if (keepsData && Directory.Exists(DataPath))
            {
                await CopyAsync(InsideDataPath, _directories.Data, CancellationToken.None).ConfigureAwait(false);
            }
        }

        await UnmountAsync().ConfigureAwait(false);
    }

    /// <summary>Leaves little room, so that little memory fills it. A tmpfs refuses to become smaller than its content.</summary>
    private async Task ShrinkAsync()
    {
        const long MaxRoom = 256 * 1024 * 1024;
        var drive = new DriveInfo(_outsidePath);
        for (long room = 1024 * 1024; ; room *= 4)
        {
            try
            {
                var size = drive.TotalSize - drive.TotalFreeSpace + room;
                await ResizeAsync(size.ToString(CultureInfo.InvariantCulture), CancellationToken.None).ConfigureAwait(false);
                return;
            }
            catch (IOException) when (room < MaxRoom)
            {
                // The server has written more than that meanwhile.
            }
        }
    }

    /// <summary>Without the first option, mount repeats the owner of the tmpfs by a number that the user namespace does not have.</summary>
    private Task<string> ResizeAsync(string size, CancellationToken cancellationToken) =>
        _namespace.RunAsync(["mount", "--options-mode=ignore", "-o", $"remount,size={size}", _directories.Disk], cancellationToken);

    /// <summary>cp also keeps times, holes, hard links and pipes.</summary>
    private Task<string> CopyAsync(string source, string target, CancellationToken cancellationToken) =>
        _namespace.RunAsync(["cp", "-a", "--", source, target], cancellationToken);

    private async Task UnmountAsync()
    {
        await _namespace.RunAsync(["umount", "-l", _directories.Disk], CancellationToken.None).ConfigureAwait(false);
        Directory.Delete(_directories.Disk);
    }
}
