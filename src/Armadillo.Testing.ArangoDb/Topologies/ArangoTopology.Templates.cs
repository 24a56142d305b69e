using Armadillo.Testing.ArangoDb.Health;
using Armadillo.Testing.ArangoDb.Templates;

namespace Armadillo.Testing.ArangoDb;

public abstract partial class ArangoTopology
{
    private bool HasFilesOnAnotherMachine =>
        Spec.Arangod?.Image is not null && Servers.All(server => ServerIdCopy.IsAlone(server.Instance.Directories.Data));

    /// <summary>
    /// Stops all servers gracefully and copies their data. With the directory as <see cref="ArangoSpec.Template"/>, any number of topologies start with
    /// this data, also at the same time, each on its own ports. The servers of this topology stay stopped.
    /// </summary>
    /// <param name="directory">Created; must be empty.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="IOException">The directory is not empty, or cannot be written.</exception>
    public async Task SaveAsTemplateAsync(string directory, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(directory);
        if (Spec.Arangod?.Address is not null)
        {
            throw new TestSkippedException($"{Spec.Arangod} is run by others; this library cannot copy its data");
        }

        if (HasFilesOnAnotherMachine)
        {
            throw new TestSkippedException(
                "the container engine does not run on this machine, so this library cannot copy the data. "
                + "Install arangod, or use a container engine on a Linux host");
        }

        if (Directory.Exists(directory) && Directory.EnumerateFileSystemEntries(directory).Any())
        {
            throw new IOException($"The directory '{directory}' is not empty. A template needs one of its own.");
        }

        // Agents last: the other servers unregister from the agency when they stop.
        foreach (var serversOfRole in Servers.GroupBy(server => server.Role).OrderByDescending(group => group.Key))
        {
            await Task.WhenAll(serversOfRole.Select(server => server.StopAsync(cancellationToken))).ConfigureAwait(false);
        }

        foreach (var server in Servers)
        {
            var target = Path.Combine(directory, Spec.GetTemplateName(server.Name));
            await DataTemplate.CopyAsync(server.Instance.Directories.Data, target, cancellationToken).ConfigureAwait(false);
        }
    }
}
