namespace Armadillo.Testing.Workspaces;

/// <summary>Finds the paths that the build has recorded, also after the whole tree was moved, as between two jobs in CI.</summary>
/// <param name="builtOutput">The output directory of the test project during the build; null when it is not known.</param>
/// <param name="currentOutput">Where that directory is now.</param>
internal sealed class BuiltTree(string? builtOutput, string currentOutput)
{
    /// <summary>The build writes the directory into the runtime configuration of test projects.</summary>
    public static BuiltTree Current { get; } =
        new(AppContext.GetData("Armadillo.Testing.OutputDirectory") as string, AppContext.BaseDirectory);

    /// <summary>Returns the place of a path in the moved tree if something is there, and otherwise the path itself.</summary>
    public string Locate(string recorded)
    {
        if (builtOutput is null || !Path.IsPathFullyQualified(recorded) || AreSame(builtOutput, currentOutput))
        {
            return recorded;
        }

        var moved = Path.GetFullPath(Path.GetRelativePath(builtOutput, recorded), currentOutput);

        // If only the output was copied, the way back does not lead to it, and whatever is at the new place is unrelated.
        var isInTree = AreSame(Path.GetFullPath(Path.GetRelativePath(recorded, builtOutput), moved), currentOutput);
        return isInTree && Path.Exists(moved) ? moved : recorded;
    }

    private static bool AreSame(string one, string other) => Path.GetRelativePath(one, other) == ".";
}
