using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Health;

/// <summary>
/// Copies the file with a server's id out of its container. The kit reads it from the data directory, which stays empty on this machine
/// when the engine runs elsewhere, as Docker Desktop does.
/// </summary>
/// <remarks>
/// The file is described in the release notes of 3.4. Unlike <c>/_admin/server/id</c>, it also works for a stopped server.
/// </remarks>
internal static class ServerIdCopy
{
    private const string FileName = "UUID";

    /// <summary>Makes the copy as the last step of a start. A server without an id is ready, too.</summary>
    public static Condition Made { get; } = Condition.When("its id is known", static async (context, cancellationToken) =>
    {
        var instance = (Instance)context.Target;
        var file = Path.Combine(instance.Directories.Data, FileName);
        if (!File.Exists(file))
        {
            string[] command = ["/bin/sh", "-c", "read -r id <\"$0\"; [ -n \"$id\" ] && echo \"$id\"", file];
            var (exitCode, id) = await instance.RunInContainerAsync(command, null, cancellationToken).ConfigureAwait(false);
            await (exitCode == 0 ? File.WriteAllTextAsync(file, id.Trim(), cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
        }

        return (true, "asked its container");
    });

    /// <summary>Whether a data directory has nothing but the copy, because the data is in the container.</summary>
    public static bool IsAlone(string dataDirectory) =>
        Directory.EnumerateFileSystemEntries(dataDirectory).All(path => Path.GetFileName(path) == FileName);
}
