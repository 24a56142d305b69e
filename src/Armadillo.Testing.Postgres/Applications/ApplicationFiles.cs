using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Applications;

/// <summary>The copies of an application's folder. A rebuild makes a new one beside the old one, which stays until the new one runs.</summary>
internal sealed class ApplicationFiles(ApplicationSpec spec, string root)
{
    private const string SettingsFile = ".env";

    /// <summary>Linux gives up on a path after as many symbolic links.</summary>
    private const int MaxLinks = 40;

    private int _copyCount;

    /// <summary>The copy that the application runs from; <see langword="null"/> when nothing is copied.</summary>
    public string? CurrentCopy { get; private set; }

    public string? WorkingDirectory => CurrentCopy is null ? null : Path.Combine(CurrentCopy, spec.WorkingDirectory);

    /// <summary>Returns the program that a command refers to: a file in the application's folder, or else the name as it is.</summary>
    public string Locate(string program) =>
        Path.GetFileName(program) != program && WorkingDirectory is { } directory && File.Exists(Path.Combine(directory, program)) ? Path.Combine(directory, program) : program;

    /// <summary>Copies the folder as it is now and makes the copy the current one.</summary>
    /// <returns>The copy that was the current one before.</returns>
    public async Task<string?> CopyAsync(CancellationToken cancellationToken)
    {
        var previousCopy = CurrentCopy;
        if (spec.SourceDirectory is { } source)
        {
            var copy = Path.Combine(root, $"{++_copyCount}");

            // An earlier application with this name may have left its files.
            Delete(copy);
            ServerDirectory.CreatePrivate(root);
            Directory.CreateDirectory(copy);
            await ServerDirectory.CopyAsync(Path.GetFullPath(source, AppContext.BaseDirectory), copy, cancellationToken).ConfigureAwait(false);
            CurrentCopy = copy;
        }

        return previousCopy;
    }

    /// <summary>Copies the kept files and the settings of the running application to the new copy.</summary>
    public async Task CopyKeptFilesAsync(string previousCopy, CancellationToken cancellationToken)
    {
        await KeepSettingsAsync(Path.Combine(previousCopy, spec.WorkingDirectory, SettingsFile), cancellationToken).ConfigureAwait(false);
        foreach (var path in spec.KeptPaths.Select(Path.TrimEndingDirectorySeparator))
        {
            var (source, target) = (Path.Combine(previousCopy, path), Path.Combine(CurrentCopy!, path));

            // What is outside of the old copy outlives it anyway.
            if (!Path.Exists(source) || (!IsInside(source, previousCopy) && !IsInside(target, CurrentCopy!)))
            {
                continue;
            }

            ThrowIfOutside(target);
            if (Directory.Exists(source))
            {
                Delete(target);
                Directory.CreateDirectory(target);
                await ServerDirectory.CopyAsync(source, target, cancellationToken).ConfigureAwait(false);
            }
            else if (File.Exists(source))
            {
                Directory.CreateDirectory(Path.GetDirectoryName(target)!);

                // Overwriting would follow a symbolic link.
                File.Delete(target);
                File.Copy(source, target);
            }
        }
    }

    public void RollBack(string? previousCopy)
    {
        var failedCopy = CurrentCopy;
        CurrentCopy = previousCopy;
        Delete(failedCopy);
    }

    public static void Delete(string? copy)
    {
        if (copy is not null && Directory.Exists(copy))
        {
            Directory.Delete(copy, recursive: true);
        }
    }

    /// <summary>Sets variables in the application's <c>.env</c>, for programs that read nothing else. All other lines stay.</summary>
    public async Task WriteVariablesAsync(IReadOnlyDictionary<string, string> variables, CancellationToken cancellationToken)
    {
        if (WorkingDirectory is not { } directory || Path.Combine(directory, SettingsFile) is var path && !File.Exists(path))
        {
            return;
        }

        ThrowIfOutside(path);
        var keptEntries = ReadEntries(path);
        keptEntries.RemoveAll(entry => variables.ContainsKey(GetVariableName(entry)));
        var text = string.Join('\n', [.. keptEntries, .. variables.Select(variable => $"{variable.Key}={Quote(variable.Value)}"), ""]);
        await SecretFile.WriteAsync(path, text, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Keeps the variables of the running application and adds new ones from the folder.</summary>
    private async Task KeepSettingsAsync(string source, CancellationToken cancellationToken)
    {
        if (File.Exists(source) && Path.Combine(WorkingDirectory!, SettingsFile) is var target && File.Exists(target))
        {
            ThrowIfOutside(target);
            var keptEntries = ReadEntries(source);
            var names = keptEntries.Select(GetVariableName).ToHashSet(StringComparer.Ordinal);
            var addedEntries = ReadEntries(target);
            addedEntries.RemoveAll(entry => names.Contains(GetVariableName(entry)));
            await SecretFile.WriteAsync(target, string.Join('\n', [.. keptEntries, .. addedEntries, ""]), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The copy has the symbolic links of the folder, which may lead to files of the user.</summary>
    private void ThrowIfOutside(string path)
    {
        if (!IsInside(path, CurrentCopy!))
        {
            var problem = $"'{ResolveParent(path)}' would have to be changed, but it is outside of the copy of '{spec.SourceDirectory}'. "
                + "WorkingDirectory and KeptPaths must stay below that folder, also through symbolic links.";
            throw new SpecException($"Application '{spec.Name}'", [problem]);
        }
    }

    private static bool IsInside(string path, string copy) => (ResolveParent(path) + Path.DirectorySeparatorChar)
        .StartsWith(ResolveParent(copy) + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    /// <summary>Resolves symbolic links except in the last part, where a link is itself replaced.</summary>
    private static string ResolveParent(string path, int linkCount = 0)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(path) is not { } parent)
        {
            return path;
        }

        parent = ResolveParent(parent, linkCount);
        while (new DirectoryInfo(parent).LinkTarget is { } link)
        {
            if (++linkCount > MaxLinks)
            {
                throw new IOException($"The symbolic links in '{path}' form a cycle.");
            }

            parent = ResolveParent(Path.Combine(Path.GetDirectoryName(parent)!, link), linkCount);
        }

        return Path.Combine(parent, Path.GetFileName(path));
    }

    private string ReadSettings(string path)
    {
        try
        {
            // The user has to fix the original, not the copy.
            var original = Path.Combine(spec.SourceDirectory!, spec.WorkingDirectory, SettingsFile);
            return TextFile.Decode(File.ReadAllBytes(path), Path.GetFullPath(original, AppContext.BaseDirectory));
        }
        catch (InvalidDataException e)
        {
            throw new SpecException($"Application '{spec.Name}'", [e.Message], e);
        }
    }

    /// <summary>Parsers of such files expand escapes and variables in double quotes, but nothing in single quotes.</summary>
    private static string Quote(string value) => value.AsSpan().IndexOfAny("\"\\$\n") >= 0 && !value.Contains('\'', StringComparison.Ordinal) ? $"'{value}'" : $"\"{value}\"";

    /// <summary>Reads the variables and the other lines of a file. A value in quotes may have several lines.</summary>
    private List<string> ReadEntries(string path)
    {
        var content = ReadSettings(path).Replace("\r\n", "\n", StringComparison.Ordinal).TrimEnd('\r', '\n');
        var lines = content.Length == 0 ? [] : content.Split('\r', '\n');
        var entries = new List<string>();
        for (var index = 0; index < lines.Length; index++)
        {
            var lastIndex = index;
            if (!lines[index].StartsWith('#') && lines[index].Split('=', 2) is [_, var text] && text.TrimStart() is ['"' or '\'', ..] value && value.IndexOf(value[0], 1) < 0)
            {
                // Without a closing quote, the line is complete.
                lastIndex = Math.Max(index, Array.FindIndex(lines, index + 1, line => line.Contains(value[0], StringComparison.Ordinal)));
            }

            entries.Add(string.Join('\n', lines[index..(lastIndex + 1)]));
            index = lastIndex;
        }

        return entries;
    }

    private static string GetVariableName(string entry) => entry.Split('=')[0].Replace("export ", "", StringComparison.Ordinal).Trim();
}
