namespace Armadillo.Testing.ArangoDb.Templates;

/// <summary>Data directories of stopped servers, each named after its server.</summary>
internal static class DataTemplate
{
    /// <summary>Returns whether a directory was written by <c>arangodump</c>, and is no template.</summary>
    public static bool IsDump(string directory) =>
        Directory.Exists(directory) && !HasServers(directory) && Directory.EnumerateFiles(directory, "*.structure.json").Any();

    /// <summary>Returns why servers cannot start with this data.</summary>
    public static IEnumerable<string> FindProblems(string directory, ArangoRole roleWithData, int expectedAgentCount, bool hasRandomSecret)
    {
        if (!Directory.Exists(directory))
        {
            yield return $"Template is '{directory}', which does not exist. {nameof(ArangoTopology.SaveAsTemplateAsync)} creates it.";
            yield break;
        }

        if (CountServers(directory, roleWithData) == 0)
        {
            yield return $"The Template '{directory}' has no directory {roleWithData.ToRoleName()}-1, so the servers would be empty. "
                + $"{nameof(ArangoTopology.SaveAsTemplateAsync)} writes a template. For JSON and AQL files, "
                + $"set Migrations = [ArangoMigration.FromDirectory(\"{directory}\")] instead.";
            yield break;
        }

        var agentCount = CountServers(directory, ArangoRole.Agent);
        if (agentCount != expectedAgentCount)
        {
            yield return $"The number of agents cannot change: the template '{directory}' has {agentCount}, the spec {expectedAgentCount}.";
        }

        // Agents first contact each other at their previous addresses. Only a new secret keeps them from joining agents that now use these ports.
        if (agentCount > 0 && !hasRandomSecret)
        {
            yield return "A template with agents needs a random secret: set Authentication to true and do not set JwtSecretFile.";
        }
    }

    /// <summary>
    /// Copies a directory with everything in it, also what links lead to, because a server must not write into the template. Does nothing
    /// when it is missing: the template has no data for an added server.
    /// </summary>
    public static Task CopyAsync(string from, string to, CancellationToken cancellationToken) => Task.Run(
        () =>
        {
            if (!Directory.Exists(from))
            {
                return;
            }

            Directory.CreateDirectory(to);
            foreach (var directory in Directory.EnumerateDirectories(from, "*", SearchOption.AllDirectories))
            {
                Directory.CreateDirectory(Path.Combine(to, Path.GetRelativePath(from, directory)));
            }

            foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
            {
                cancellationToken.ThrowIfCancellationRequested();
                File.Copy(file, Path.Combine(to, Path.GetRelativePath(from, file)), overwrite: true);
            }
        },
        cancellationToken);

    /// <summary>Returns whether a directory has the data of at least one server.</summary>
    private static bool HasServers(string directory) => Enum.GetValues<ArangoRole>().Any(role => CountServers(directory, role) > 0);

    private static int CountServers(string directory, ArangoRole role) =>
        Directory.GetDirectories(directory, $"{role.ToRoleName()}-*").Length;
}
