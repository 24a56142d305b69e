namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>The one list of a folder's files. Each is open until it runs, is skipped with a reason, or is refused.</summary>
internal sealed class FolderListing
{
    private readonly List<FolderFile> _files = [];
    private readonly Dictionary<string, FolderFile> _filesByPath = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<FolderFile> _settled = [];

    /// <param name="directory">The full path.</param>
    /// <param name="call">The path that the user gave.</param>
    /// <param name="isToolNamed">Whether the user has named the tool.</param>
    public FolderListing(string directory, FolderCall call, bool isToolNamed)
    {
        Directory = new DirectoryInfo(Path.TrimEndingDirectorySeparator(directory));
        Call = call;
        IsToolNamed = isToolNamed;
        Add(Directory, "", [Directory.FullName]);
    }

    public DirectoryInfo Directory { get; }

    public FolderCall Call { get; }

    public bool IsToolNamed { get; }

    /// <summary>Whether the folder has something that only its tool understands. Names that several tools share prove nothing.</summary>
    public bool IsToolProven { get; set; }

    public bool IsToolGuessed => !IsToolNamed && !IsToolProven;

    /// <summary>The files that are not hidden, in text order within each directory.</summary>
    public IReadOnlyList<FolderFile> Files => _files;

    /// <summary>The files outside of subfolders.</summary>
    public IEnumerable<FolderFile> TopFiles => _files.Where(file => file.Depth == 0);

    /// <summary>The SQL files outside of subfolders.</summary>
    public IEnumerable<FolderFile> TopScripts => TopFiles.Where(file => file.IsSql);

    /// <summary>What runs, in order. A callback may occur several times.</summary>
    public List<FolderStep> Steps { get; } = [];

    /// <summary>The relative paths of the files that run, each at its first step.</summary>
    public List<string> Order => [.. Steps.Select(step => step.File.RelativePath).Distinct()];

    public List<SkippedFile> Skipped { get; } = [];

    /// <summary>Why tools would treat a file differently, by its relative path. Such a folder needs the name of its tool.</summary>
    public OrderedDictionary<string, string> Doubts { get; } = [];

    /// <summary>The further tools whose file names the folder has.</summary>
    public List<MigrationTool> RivalTools { get; } = [];

    /// <summary>The reasons to refuse the folder.</summary>
    public List<string> Problems { get; } = [];

    public FolderFile? Find(string relativePath) => _filesByPath.GetValueOrDefault(relativePath);

    public bool IsOpen(FolderFile file) => !_settled.Contains(file);

    public void Run(FolderFile file, ScriptSettings settings)
    {
        _settled.Add(file);
        Steps.Add(new FolderStep(file, settings));
    }

    public void Skip(FolderFile file, string reason)
    {
        if (_settled.Add(file))
        {
            Skipped.Add(new SkippedFile(file.RelativePath, reason));
        }
    }

    /// <summary>Notes that tools would treat files differently. Whoever names the tool expects its rules, and so leaves no doubt.</summary>
    public void Doubt(IEnumerable<FolderFile> files, string reason)
    {
        foreach (var file in IsToolNamed ? [] : files)
        {
            Doubts.TryAdd(file.RelativePath, reason);
        }
    }

    /// <summary>Skips a file of which the user may expect that it runs.</summary>
    public void SkipInDoubt(FolderFile file, string reason)
    {
        Skip(file, reason);
        Doubt([file], reason);
    }

    public void Refuse(FolderFile file, string problem)
    {
        _settled.Add(file);
        Problems.Add(problem);
    }

    /// <summary>Refuses a migration that is not SQL. If the tool is only guessed, the real one may ignore the file.</summary>
    public void ReportUnsupported(FolderFile file)
    {
        if (IsToolGuessed)
        {
            SkipInDoubt(file, "named like a migration, but only SQL can run here");
            return;
        }

        Refuse(
            file,
            $"{file} is a migration that cannot run here: only .sql files can, and .sql.gz files where the tool reads them. "
            + $"Do its work with SqlMigration.FromFile or SqlMigration.FromCode, and do not copy it: {Call.WithoutCopyOf(file)}.");
    }

    /// <summary>Refuses files that the tool would reject. If the tool is only guessed, the folder may just borrow its names.</summary>
    public void ReportViolation(IReadOnlyCollection<FolderFile> files, string violation)
    {
        if (IsToolGuessed)
        {
            Doubt(files, violation);
        }
        else
        {
            Problems.Add($"{MigrationNames.Join(files)}: {violation}.");
        }
    }

    private void Add(DirectoryInfo directory, string prefix, HashSet<string> ancestors)
    {
        FileSystemInfo[] entries;
        try
        {
            entries = directory.GetFileSystemInfos();
        }
        catch (UnauthorizedAccessException) when (prefix.Length > 0)
        {
            Problems.Add($"{prefix} is not readable, so its migrations would be missing. Grant access to it, or move it elsewhere.");
            return;
        }

        foreach (var entry in entries.OrderBy(entry => entry.Name, StringComparer.Ordinal))
        {
            var path = prefix + entry.Name;
            if (entry.Name.StartsWith('.') || entry.Attributes.HasFlag(FileAttributes.Hidden))
            {
                Skipped.Add(new SkippedFile(entry is DirectoryInfo ? $"{path}/" : path, "hidden"));
            }
            else if (entry is DirectoryInfo subfolder)
            {
                AddSubfolder(subfolder, $"{path}/", ancestors);
            }
            else
            {
                _files.Add(new FolderFile(entry.FullName, path));
                _filesByPath.TryAdd(path, _files[^1]);
            }
        }
    }

    private void AddSubfolder(DirectoryInfo subfolder, string prefix, HashSet<string> ancestors)
    {
        var target = Path.TrimEndingDirectorySeparator((subfolder.ResolveLinkTarget(returnFinalTarget: true) ?? subfolder).FullName);
        if (!ancestors.Add(target))
        {
            Skipped.Add(new SkippedFile(prefix, "a link to a folder above it"));
            return;
        }

        Add(subfolder, prefix, ancestors);
        ancestors.Remove(target);
    }
}

/// <summary>One run of a file.</summary>
internal sealed record FolderStep(FolderFile File, ScriptSettings Settings);

/// <param name="RelativePath">The file, or a folder with a slash at its end.</param>
/// <param name="Reason">Why it does not run.</param>
internal sealed record SkippedFile(string RelativePath, string Reason);
