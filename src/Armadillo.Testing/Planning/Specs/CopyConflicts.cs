namespace Armadillo.Testing.Specs;

/// <summary>Finds what keeps two topologies of one spec from running at the same time.</summary>
internal static class CopyConflicts
{
    /// <summary>Returns a clause that follows "because"; null when there is no conflict.</summary>
    public static string? Find(TopologySpec spec)
    {
        if (spec.Instances.SelectMany(instance => instance.Container?.Mounts ?? []).FirstOrDefault(IsSharedDirectory) is { } mount)
        {
            return $"two servers at once would write to '{mount.Source}', unless it is mounted read-only";
        }

        return spec.Instances.SelectMany(instance => instance.Ports).FirstOrDefault(port => port.Number is not null) is { } port
            ? $"port {port.Number} cannot be used by two topologies at once"
            : null;
    }

    /// <summary>
    /// Whether it is a directory of this machine that the container may change; not a single file, which is usually a configuration.
    /// </summary>
    private static bool IsSharedDirectory(ContainerMount mount) =>
        Path.IsPathRooted(mount.Source) && !mount.IsReadOnly && !File.Exists(mount.Source);
}
