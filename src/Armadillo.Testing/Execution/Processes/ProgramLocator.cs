namespace Armadillo.Testing.Processes;

/// <summary>Finds the file that a program name refers to.</summary>
internal static class ProgramLocator
{
    /// <returns>The full path, or null when there is none.</returns>
    public static string? Find(string program)
    {
        if (program.Contains(Path.DirectorySeparatorChar, StringComparison.Ordinal) || program.Contains(Path.AltDirectorySeparatorChar, StringComparison.Ordinal))
        {
            var path = Path.GetFullPath(program);
            return SearchPath.GetCandidates(path).Append(path).FirstOrDefault(File.Exists);
        }

        return SearchPath.Find(program);
    }
}
