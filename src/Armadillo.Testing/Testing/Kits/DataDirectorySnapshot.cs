using Armadillo.Testing.Instances;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Kits;

/// <summary>A copy of the data directory of a server.</summary>
/// <param name="instance">The server.</param>
/// <param name="directory">Where the copy is kept.</param>
internal sealed class DataDirectorySnapshot(Instance instance, string directory)
{
    private const string NotShared = "its container does not share it with this machine";

    /// <summary>A slow engine must not use up the time of the capture.</summary>
    private static readonly TimeSpan _remoteCopyTimeout = TimeSpan.FromSeconds(10);

    private string? _whyMissing = "it was not saved";
    private IReadOnlyList<string> _excludedFiles = [];

    private string Data => instance.Directories.Data;

    /// <summary>The copy of a directory in a container.</summary>
    private string Archive => Path.Combine(directory, "data.tar");

    private TestUse Use => instance.Parts.Host.Use;

    private IRemoteDirectories? Remote => instance.Parts.Run?.Process.RemoteDirectories;

    private string? WhyUnreachable
    {
        get
        {
            if (instance.Parts.Run?.Process.SharesDirectories == false && Remote is null)
            {
                return NotShared;
            }

            return FindForeignTarget() is { } target ? $"it is a symbolic link to '{target}', which the library did not create" : null;
        }
    }

    /// <summary>Makes the copy. A running server is suspended meanwhile. When that is impossible, only the restore fails.</summary>
    public async Task SaveAsync(IReadOnlyList<string> excludedFiles, CancellationToken cancellationToken)
    {
        var run = instance.Parts.HasProcess ? instance.Parts.Run : null;
        var canBeSuspended = run is null or { Process.SuspendsDescendants: true, Debugger: null };
        _whyMissing = WhyUnreachable ?? (canBeSuspended ? null : "the server cannot be suspended for a copy");
        if (Remote is { AreNearby: false })
        {
            _whyMissing ??= NotShared;
        }
        else if (Remote is not null && !Use.HasCapturedData && !Use.IsIrreplaceable())
        {
            // The copy would suspend the server for seconds, and a fresh topology can stand in for it.
            _whyMissing ??= $"{NotShared}; call CaptureBaselineAsync first to save a copy";
        }

        if (_whyMissing is not null)
        {
            return;
        }

        _whyMissing = "the copy is incomplete";
        _excludedFiles = excludedFiles;
        try
        {
            await CopyAsync(run is not null, excludedFiles, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidOperationException)
        {
            // For example files that a container has written as another user, or an engine that cannot pause.
            _whyMissing = $"it could not be copied: {e.Message}";
            return;
        }

        foreach (var file in excludedFiles.Select(name => Path.Combine(directory, name)).Where(File.Exists))
        {
            File.Delete(file);
        }

        _whyMissing = null;
    }

    /// <summary>Kills the server if it runs, puts the copy back, and starts the server.</summary>
    /// <exception cref="InvalidOperationException">There is no copy; the message says why.</exception>
    public Task RestoreAsync(CancellationToken cancellationToken) =>
        RestartAsync(_whyMissing ?? WhyUnreachable, directory, cancellationToken);

    /// <summary>The same with an empty directory.</summary>
    public Task RestartEmptyAsync(CancellationToken cancellationToken) => RestartAsync(WhyUnreachable, source: null, cancellationToken);

    private static void Delete(FileSystemInfo entry)
    {
        if (entry is DirectoryInfo { LinkTarget: null })
        {
            WritableDirectory.Delete(entry.FullName);
        }
        else
        {
            entry.Delete();
        }
    }

    /// <summary>Returns where the data directory leads if that is outside of the topology's directory.</summary>
    private string? FindForeignTarget()
    {
        if (new DirectoryInfo(Data).LinkTarget is null)
        {
            return null;
        }

        var target = Directory.ResolveLinkTarget(Data, returnFinalTarget: true)!.FullName;
        var topology = Path.GetDirectoryName(instance.Directories.Root)!;

        // A disk for faults is reached through /proc, so its path has only the unique name of the topology's directory in common.
        return target.Split(Path.DirectorySeparatorChar).Contains(Path.GetFileName(topology)) ? null : target;
    }

    private async Task RestartAsync(string? obstacle, string? source, CancellationToken cancellationToken)
    {
        // Suites may rely on the fresh topology that takes the place of this restore, since it also clears the container's other files.
        if (Remote is not null && !Use.IsIrreplaceable())
        {
            obstacle ??= NotShared;
        }

        if (obstacle is not null)
        {
            throw new InvalidOperationException($"the data directory of {instance.Name} cannot be restored, because {obstacle}");
        }

        try
        {
            await ReplaceAndStartAsync(source, cancellationToken).ConfigureAwait(false);
        }
        catch (InstanceCrashedException e) when (WasKilledAtStart(e.Report) && !cancellationToken.IsCancellationRequested)
        {
            // The copy is intact, whereas a fresh topology would lack the data of the class.
            instance.Parts.Note("was killed while it started on the restored data, so it is restored once more");
            await ReplaceAndStartAsync(source, cancellationToken).ConfigureAwait(false);
        }
    }

    private bool WasKilledAtStart(CrashReport crash) => crash.Instance == instance.Name && crash.Exit.Signal == ProcessSignal.Kill;

    private async Task ReplaceAndStartAsync(string? source, CancellationToken cancellationToken)
    {
        // A crash cancels the reset without waiting for it. The start that follows waits for this operation, and finds the whole copy.
        using (await instance.Parts.BeginOperationAsync(cancellationToken).ConfigureAwait(false))
        {
            if (instance.Parts.HasProcess)
            {
                await instance.Parts.Stop.KillIfRunningAsync(cancellationToken).ConfigureAwait(false);
            }

            cancellationToken.ThrowIfCancellationRequested();
            await ReplaceAsync(source).ConfigureAwait(false);
        }

        await instance.Parts.Start.RunAsync(onLaunched: null, crashEndsWaits: false, cancellationToken).ConfigureAwait(false);
    }

    private Task ReplaceAsync(string? source)
    {
        if (Remote is { } remote)
        {
            Use.WasRestoredThroughEngine = true;
            return remote.ReplaceAsync(Data, source is null ? null : Archive, _excludedFiles, instance.Parts.Host.StoppingToken);
        }

        // The directory itself stays: it may be mounted, and some servers find the shared memory of a killed process by its inode.
        foreach (var entry in new DirectoryInfo(Data).GetFileSystemInfos())
        {
            Delete(entry);
        }

        return source is null ? Task.CompletedTask : ServerDirectory.CopyAsync(source, Data, CancellationToken.None);
    }

    private async Task CopyRemoteAsync(IRemoteDirectories remote, CancellationToken cancellationToken)
    {
        using var timeoutSource = instance.Parts.Host.Deadlines.Within(_remoteCopyTimeout).CreateTokenSource(cancellationToken);
        try
        {
            await remote.SaveAsync(Data, Archive, timeoutSource.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InvalidOperationException("the container engine was too slow; raise TimeoutMultiplier to wait longer", e);
        }
    }

    private async Task CopyAsync(bool isRunning, IReadOnlyList<string> excludedFiles, CancellationToken cancellationToken)
    {
        if (Directory.Exists(directory))
        {
            WritableDirectory.Delete(directory);
        }

        Directory.CreateDirectory(directory);
        if (Remote is { } remote)
        {
            await (isRunning
                ? instance.Parts.Faults.WhileSuspendedAsync(token => CopyRemoteAsync(remote, token), cancellationToken)
                : CopyRemoteAsync(remote, cancellationToken)).ConfigureAwait(false);
            return;
        }

        if (!isRunning)
        {
            await ServerDirectory.CopyAsync(Data, directory, cancellationToken).ConfigureAwait(false);
            return;
        }

        await instance.Parts.Faults
            .WhileSuspendedAsync(token => ServerDirectory.CopyAsync(Data, directory, excludedFiles, token), cancellationToken)
            .ConfigureAwait(false);
    }
}
