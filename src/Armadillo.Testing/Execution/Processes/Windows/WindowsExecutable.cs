namespace Armadillo.Testing.Processes;

/// <summary>The files that a command stands for on Windows.</summary>
internal static class WindowsExecutable
{
    /// <summary>Other entries of PATHEXT, such as <c>.js</c>, are documents that only a shell can open.</summary>
    private static readonly string[] _extensions = [".com", ".exe", ".bat", ".cmd"];

    /// <summary>Lists the names to look for in one directory, in the order of the shell.</summary>
    /// <param name="command">A name or path, with or without its extension.</param>
    /// <param name="pathExtensions">The value of PATHEXT.</param>
    internal static IEnumerable<string> GetFileNames(string command, string? pathExtensions)
    {
        if (_extensions.Any(extension => command.EndsWith(extension, StringComparison.OrdinalIgnoreCase)))
        {
            return [command];
        }

        var extensions = string.IsNullOrWhiteSpace(pathExtensions)
            ? _extensions
            : pathExtensions.ToLowerInvariant().Split(';', StringSplitOptions.TrimEntries).Intersect(_extensions);

        // A file without an extension is for another system: npm.cmd has the shell script npm beside it.
        return [.. extensions.Select(extension => command + extension), .. Path.HasExtension(command) ? [command] : Array.Empty<string>()];
    }

    internal static bool IsBatchFile(string path) =>
        path.EndsWith(".cmd", StringComparison.OrdinalIgnoreCase) || path.EndsWith(".bat", StringComparison.OrdinalIgnoreCase);
}
