using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Disks;

/// <summary>A file that takes all free space of a disk, also what becomes free later.</summary>
internal sealed class Ballast : IDisposable
{
    /// <summary>The error number ENOSPC, which .NET puts into HResult unchanged.</summary>
    private const int DiskFull = 28;

    /// <summary>No notification tells that space has become free: a deleted file keeps it until its last descriptor is closed.</summary>
    private static readonly TimeSpan _growthInterval = TimeSpan.FromMilliseconds(10);

    private readonly byte[] _block = new byte[64 * 1024];
    private readonly SafeFileHandle _file;
    private readonly PeriodicTimer _timer;
    private readonly Task _growth;

    /// <summary>Creates the file and writes to it until that fails for lack of space.</summary>
    public Ballast(string path, TimeProvider time)
    {
        _file = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
        try
        {
            // Its space is free again as soon as it is closed.
            File.Delete(path);
            Grow();
        }
        catch
        {
            _file.Dispose();
            throw;
        }

        _timer = new PeriodicTimer(_growthInterval, time);
        _growth = KeepGrowingAsync();
    }

    public async Task StopGrowingAsync()
    {
        _timer.Dispose();
        await _growth.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose()
    {
        _timer.Dispose();
        _file.Dispose();
    }

    private async Task KeepGrowingAsync()
    {
        var drive = new DriveInfo($"/proc/self/fd/{_file.DangerousGetHandle()}");
        while (await _timer.WaitForNextTickAsync().ConfigureAwait(false))
        {
            // Asked first, because an exception at every tick would flood the debugger of the test.
            if (drive.AvailableFreeSpace > 0)
            {
                Grow();
            }
        }
    }

    private void Grow()
    {
        try
        {
            for (var length = RandomAccess.GetLength(_file); ; length += _block.Length)
            {
                RandomAccess.Write(_file, _block, length);
            }
        }
        catch (IOException e) when (e.HResult == DiskFull)
        {
            // That is the goal.
        }
    }
}
