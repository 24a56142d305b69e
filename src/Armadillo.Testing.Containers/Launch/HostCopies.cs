using System.Collections.Concurrent;
using System.IO.Enumeration;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Replaces the <see cref="EngineSettings.CopiedPaths"/> with copies, which the containers of one topology share.</summary>
internal sealed class HostCopies(EngineConnection connection, SharedResources shared)
{
    private const long MaxBytes = 256L << 20;
    private const string MountPoint = "/armadillo-copy";

    /// <summary>The source to mount for each path.</summary>
    private readonly ConcurrentDictionary<string, Lazy<Task<string>>> _copies = [];

    /// <summary>Returns the launch with copies in its mounts. What the engine cannot see is copied into the container anyway.</summary>
    internal async Task<ProcessLaunch> ApplyAsync(ProcessLaunch launch)
    {
        if (launch.Container!.Spec.Settings is not EngineSettings { CopiedPaths: [_, ..] paths })
        {
            return launch;
        }

        var mounts = new List<ContainerMount>();
        foreach (var mount in launch.Container.Spec.Mounts)
        {
            var path = Path.TrimEndingDirectorySeparator(mount.Source);
            if (!paths.Contains(path) || !connection.Sees(path) || IsOfKernel(path))
            {
                mounts.Add(mount);
                continue;
            }

            var source = await _copies.GetOrAdd(path, _ => new(() => CopyAsync(launch, path))).Value.ConfigureAwait(false);
            var copy = mount with { Source = source };
            mounts.Add(SharedResources.IsVolume(copy) ? copy with { Options = "nocopy" } : copy);
        }

        return launch with { Container = launch.Container with { Spec = launch.Container.Spec with { Mounts = mounts } } };
    }

    /// <summary>Such a path has no data to protect, and a copy of it would not work.</summary>
    private static bool IsOfKernel(string path) =>
        path.Split('/') is ["", "proc" or "sys" or "dev", ..] and not ["", "dev", "shm", _, ..] || SpecialFile.Exists(path);

    private static InstanceDirectories GetDirectories(ProcessLaunch launch) =>
        new(Path.GetDirectoryName(Path.GetDirectoryName(launch.StandardOutputPath))!);

    private static bool IsTooLarge(string path)
    {
        if (!Directory.Exists(path))
        {
            return File.Exists(path) && new FileInfo(path).Length > MaxBytes;
        }

        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var total = 0L;
        return new FileSystemEnumerable<long>(path, static (ref entry) => entry.Length, options).Any(size => (total += size) > MaxBytes);
    }

    /// <summary>Unlike a directory, a file stays deletable whatever a container does to it. It may be a secret of the user.</summary>
    private static string CopyFile(ProcessLaunch launch, string file, string name)
    {
        var copy = Path.Combine(Directory.CreateDirectory(GetDirectories(launch).UserSecrets).FullName, name);
        File.Copy(file, copy);
        FileOwner.Copy(file, copy);
        return copy;
    }

    private async Task<string> CopyAsync(ProcessLaunch launch, string path)
    {
        try
        {
            var source = Path.Exists(path) ? File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path : path;
            if (IsTooLarge(source))
            {
                throw Refuse($"it has more than {MaxBytes >> 20} MiB");
            }

            var name = $"copy-{Guid.NewGuid():N}";
            return File.Exists(source)
                ? CopyFile(launch, source, name)
                : await CopyToVolumeAsync(launch, source, name).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Refuse(e.Message.TrimEnd('.'), e);
        }
        catch (Exception e) when (EngineError.IsEngineError(e))
        {
            throw LaunchErrors.FromEngineError(launch, e);
        }

        ProcessLaunchException Refuse(string reason, Exception? cause = null) => LaunchErrors.Create(
            launch,
            $"the tests get a copy of the writable mount '{path}', but {reason}. Add :ro to the mount, or use a named volume. "
                + $"To let them change the real directory, add it to {nameof(ComposeSpec)}.{nameof(ComposeSpec.WritableHostPaths)}.",
            cause);
    }

    /// <summary>
    /// A directory goes into a volume, because an ordinary user could not delete what a container writes into a directory of this machine.
    /// The engine fills a volume only through a container, which need not run.
    /// </summary>
    private async Task<string> CopyToVolumeAsync(ProcessLaunch launch, string directory, string volume)
    {
        var mount = new ContainerMount(volume, MountPoint) { Options = "nocopy" };
        await shared.CreateVolumesAsync([mount], settings: null).ConfigureAwait(false);
        var name = ContainerParameters.CreateName($"{launch.Name}-copy");
        var container = await connection.Client.Containers.CreateContainerAsync(new CreateContainerParameters
        {
            Name = name,
            Image = launch.Container!.Spec.Image,
            Platform = (launch.Container.Spec.Settings as EngineSettings)?.Platform!,
            Entrypoint = ["true"],
            Labels = connection.GetLabels(name),
            HostConfig = new() { NetworkMode = "none", UsernsMode = connection.UserNamespace!, Mounts = [shared.CreateMount(mount)] },
        }).ConfigureAwait(false);
        try
        {
            // In place of a missing directory, an empty one gives the volume its owner and mode.
            var source = Directory.Exists(directory)
                ? directory
                : Directory.CreateDirectory(Path.Combine(GetDirectories(launch).Temporary, volume)).FullName;
            await ContainerFileCopier.SendAsync(connection, container.ID, launch.Container, source, MountPoint).ConfigureAwait(false);
            return volume;
        }
        finally
        {
            await SharedResources.DeleteContainerAsync(connection, container.ID).ConfigureAwait(false);
        }
    }
}
