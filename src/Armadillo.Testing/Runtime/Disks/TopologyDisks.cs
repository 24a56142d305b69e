using System.Collections.Concurrent;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.Disks;

/// <summary>The disks of one topology. They are in one namespace, so that its servers can read each other's data directories.</summary>
/// <param name="isAllowed">Whether the instances get disks.</param>
internal sealed class TopologyDisks(bool isAllowed)
{
    private readonly ConcurrentDictionary<string, DataDisk> _disks = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _failures = new(StringComparer.Ordinal);
    private MountNamespace? _namespace;

    /// <summary>Moves the data directories of instances that have not been launched to disks, where that is possible.</summary>
    public async Task PrepareAsync(IEnumerable<InstancePlan> instances, CancellationToken cancellationToken)
    {
        if (!isAllowed || !HostPlatform.IsLinux)
        {
            return;
        }

        foreach (var instance in instances.Where(instance => FindObstacle(instance.Spec) is null))
        {
            try
            {
                _namespace ??= await MountNamespace.CreateAsync(cancellationToken).ConfigureAwait(false);
                _disks[instance.Spec.Name] =
                    await DataDisk.CreateAsync(_namespace, instance.Allocation.Directories, cancellationToken).ConfigureAwait(false);
            }
            catch (IOException e) when (new DirectoryInfo(instance.Allocation.Directories.Data) is { Exists: true, LinkTarget: null })
            {
                // Only the tests that fill the disk need it.
                _failures[instance.Spec.Name] = e.Message;
            }
        }
    }

    /// <summary>Returns the same launch for a process that sees the disk of its instance, if it has one.</summary>
    public ProcessLaunch Wrap(ProcessLaunch launch) =>
        HostPlatform.IsLinux && _disks.ContainsKey(launch.Name) ? _namespace!.Wrap(launch) : launch;

    /// <summary>Returns the disk of an instance.</summary>
    /// <exception cref="InvalidOperationException">Nobody has asked for disks, or the topology has stopped.</exception>
    /// <exception cref="TestSkippedException">It cannot have one here.</exception>
    public DataDisk Get(InstanceSpec instance)
    {
        if (!isAllowed)
        {
            throw new InvalidOperationException(
                $"The data directory of {instance.Name} is on the disk of this machine. Put [AllowDiskFaults] on the class of the fixture, "
                + "or set the option Lifecycle:AllowDiskFaults to true, so that it gets a disk that can be filled.");
        }

        if (_disks.TryGetValue(instance.Name, out var disk))
        {
            return disk;
        }

        var reason = FindObstacle(instance) ?? (_failures.TryGetValue(instance.Name, out var failure)
            ? $"this machine does not let the tests mount a tmpfs in a namespace of their own ({failure}). "
                + "Ubuntu 24.04 allows it after: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0"
            : throw new InvalidOperationException($"The topology of {instance.Name} is not running; it has no disks."));
        throw new TestSkippedException($"The disk of {instance.Name} cannot be filled: {reason}.");
    }

    /// <summary>Ends every fault.</summary>
    public async Task FreeAllAsync()
    {
        foreach (var disk in _disks.Values)
        {
            await disk.FreeAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Gives an instance that has stopped for good an ordinary data directory again.</summary>
    public Task ReleaseAsync(string instance) =>
        _disks.TryRemove(instance, out var disk) ? disk.ReleaseAsync(keepsData: true) : Task.CompletedTask;

    /// <summary>Removes all disks, after the servers have stopped.</summary>
    /// <param name="keepsData">Whether the data directories become ordinary ones with the same content.</param>
    /// <param name="problems">Gets the errors.</param>
    public async Task ReleaseAllAsync(bool keepsData, Problems problems)
    {
        foreach (var disk in _disks.Values)
        {
            try
            {
                await disk.ReleaseAsync(keepsData).ConfigureAwait(false);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                problems.Add(e);
            }
        }

        _disks.Clear();
        _namespace?.Dispose();
    }

    private static string? FindObstacle(InstanceSpec instance) =>
        instance.External is not null ? "it is external"
        : instance.IsStartedByCallback ? "a callback has started it"
        : instance.Container is not null ? "it runs in a container"
        : instance.Role == TrafficRecorder.Role ? "it records traffic, and would lose the right to do so in a namespace"
        : !HostPlatform.IsLinux ? "that needs the namespaces of Linux"
        : null;
}
