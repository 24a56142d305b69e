using Armadillo.Testing.Disks;
using Armadillo.Testing.Events;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Faults;

/// <summary>The full disk of an instance.</summary>
/// <remarks>
/// Nothing shows from outside that a write of the server has failed. It does show when none can have failed: the server keeps no file on
/// the disk, and has created none during the fault.
/// </remarks>
internal sealed class FullDiskFault : AppliedFault
{
    public const string Kind = "full disk";

    private static readonly TimeSpan _checkInterval = TimeSpan.FromMilliseconds(25);

    private readonly TaskCompletionSource _firstEffect = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Instance _instance;
    private readonly DataDisk _disk;
    private readonly Ballast _ballast;
    private readonly DateTime _lastChange;

    private FullDiskFault(Instance instance, DataDisk disk, Ballast ballast, DateTime lastChange) =>
        (_instance, _disk, _ballast, _lastChange) = (instance, disk, ballast, lastChange);

    public override bool IsOver => _disk.Ballast != _ballast;

    public override Task FirstEffect
    {
        get
        {
            CheckUse();
            return _firstEffect.Task;
        }
    }

    public override string NoEffectHint =>
        $"{_instance.Name} has no file in its data directory, and only that is on the full disk. Pass {{data}} to the server as the "
        + "directory for its data, and let it write there.";

    /// <exception cref="InvalidOperationException">The instance has no disk, or it is full already.</exception>
    /// <exception cref="TestSkippedException">It cannot have one here.</exception>
    public static async Task<FullDiskFault> ApplyAsync(Instance instance, CancellationToken cancellationToken)
    {
        var host = instance.Parts.Host;
        var disk = host.Disks.Get(instance.Plan.Spec);
        if (new FileInfo(instance.Directories.Data).LinkTarget is null)
        {
            throw new IneffectiveFaultException(
                $"A full disk would have no effect on {instance.Name}: its data directory was deleted, and with it the link to the disk. "
                + "Delete only the content of the directory.");
        }

        var lastChange = Directory.GetLastWriteTimeUtc(disk.DataPath);
        var ballast = await disk.FillAsync(host.Time, cancellationToken).ConfigureAwait(false)
            ?? throw new InvalidOperationException($"The disk of {instance.Name} is already full. End that fault first.");
        host.Events.Append(new FaultChanged(Kind) { Instance = instance.Name });
        var fault = new FullDiskFault(instance, disk, ballast, lastChange);
        _ = fault.WatchUseAsync(host.Time);
        return fault;
    }

    public override (int Connections, long Bytes) CountAffected() => default;

    public override async Task HealAsync(CancellationToken cancellationToken)
    {
        CheckUse();
        await _disk.FreeAsync(cancellationToken).ConfigureAwait(false);
        _instance.Parts.Host.Events.Append(new FaultChanged("end of the full disk") { Instance = _instance.Name });
    }

    private async Task WatchUseAsync(TimeProvider time)
    {
        while (!FirstEffect.IsCompleted && !IsOver)
        {
            await Task.Delay(_checkInterval, time).ConfigureAwait(false);
        }
    }

    private void CheckUse()
    {
        if (!_firstEffect.Task.IsCompleted && !IsOver && FileErrors.ReadOr(false, IsUsed))
        {
            _firstEffect.TrySetResult();
        }

        // A server may delete the file that it could not write; that changes the time of the directory.
        bool IsUsed() =>
            Directory.EnumerateFileSystemEntries(_disk.DataPath).Any() || Directory.GetLastWriteTimeUtc(_disk.DataPath) != _lastChange;
    }
}
