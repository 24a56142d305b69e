using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>What the files of a migration create, and in which order. Leaving a file out is an error.</summary>
internal sealed class FilePlan
{
    private const string KnownExtensions = ".json, .jsonl and .aql files";

    private readonly bool _isDump;
    private readonly List<string> _problems = [];

    /// <param name="files">The files.</param>
    /// <param name="isNamed">Whether the user has asked for the one file by its name.</param>
    private FilePlan(List<MigrationFile> files, bool isNamed)
    {
        _isDump = files.Exists(DumpFormat.IsDescription);
        files.FindAll(DumpFormat.IsEncryptionFile).ForEach(ThrowIfEncrypted);
        var paths = files.Select(file => file.FullPath).ToHashSet(StringComparer.Ordinal);
        var names = files.Select(file => file.FileName).ToHashSet(StringComparer.OrdinalIgnoreCase);

        // Structures first, because they say to which collection a file of documents belongs.
        foreach (var file in files.OrderBy(file => file.Kind != FileKind.Structure).ThenBy(file => file.FileName, StringComparer.Ordinal))
        {
            if (file.UncompressedPath is { } uncompressed && paths.Contains(uncompressed))
            {
                Remarks.Add(Remark.Warning($"{file.Name} was not loaded, because its uncompressed copy was"));
            }
            else if (!isNamed && file.IsUndo(names))
            {
                Remarks.Add(Remark.Note($"{file.Name} was not run, because it takes back a migration"));
            }
            else
            {
                Add(file);
            }
        }

        _problems.AddRange(FindMissingAndDoubledFiles());
        if (_isDump && Graphs.Count == 0 && Collections.Exists(collection => collection.Type == CollectionDefinition.EdgeType)
            && !files.Exists(file => file.Subject.StartsWith("_graphs", StringComparison.Ordinal)))
        {
            Remarks.Add(Remark.Warning(
                "the dump has edges but no named graphs, which arangodump writes only with --include-system-collections"));
        }

        // The parts of a split dump and the files of one number are in the order of their names.
        Steps =
        [
            .. Steps.OrderBy(step => step.Stage)
                .ThenBy(step => MigrationFile.GetSortKey(step.File.Number), StringComparer.Ordinal)
                .ThenBy(step => step.Collection is null)
                .ThenBy(step => MigrationFile.GetSortKey(step.File.FileName), StringComparer.Ordinal),
        ];
    }

    public List<Definition> Analyzers { get; } = [];

    public List<CollectionDefinition> Collections { get; } = [];

    public List<Definition> Graphs { get; } = [];

    /// <summary>The files with documents or queries, in their order.</summary>
    public List<FileStep> Steps { get; } = [];

    public List<Definition> Views { get; } = [];

    public List<Remark> Remarks { get; } = [];

    private bool IsEmpty => Analyzers.Count + Collections.Count + Graphs.Count + Steps.Count + Views.Count == 0;

    /// <param name="fullPath">The directory.</param>
    /// <param name="name">Its path as the user has written it.</param>
    /// <param name="hasMigration">Returns whether another migration loads a subdirectory, or a part of it.</param>
    /// <exception cref="MigrationException">A file cannot be used, or there is none.</exception>
    public static FilePlan ReadDirectory(string fullPath, string name, Func<string, bool> hasMigration)
    {
        if (!Directory.Exists(fullPath))
        {
            throw CreateNotFoundException(name, $"directory {fullPath}", $"{name.TrimEnd('/', '\\')}/**");
        }

        try
        {
            List<MigrationFile> files = [.. Directory.GetFiles(fullPath).Select(path => MigrationFile.From(path, GetName(path)))];
            var plan = new FilePlan(files, isNamed: false);
            var subdirectories = Directory.GetDirectories(fullPath).Where(path => HasContent(path) && !hasMigration(path))
                .Select(GetName).Order(StringComparer.Ordinal).ToList();
            if (plan.IsEmpty && !plan._isDump)
            {
                var advice = subdirectories.Count > 0 ? $" Name one of its subdirectories: {string.Join(", ", subdirectories)}." : "";
                var remarks = string.Concat(plan.Remarks.Select(remark => $" {remark.Text}.").Concat(plan._problems.Select(p => $" {p}")));
                throw new MigrationException($"The directory {name} has no {KnownExtensions} to load.{advice}{remarks}");
            }

            if (plan.IsEmpty)
            {
                plan.Remarks.Add(Remark.Warning($"the dump {name} has no collections"));
            }

            plan._problems.AddRange(subdirectories.Select(directory => $"{directory} would be left out, because it is a subdirectory. "
                + $"Add ArangoMigration.FromDirectory(\"{directory.Replace('\\', '/')}\"), or move it elsewhere."));
            plan.ThrowIfIncomplete();
            return plan;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new MigrationException($"The directory {name} cannot be read: {e.Message}", e);
        }

        string GetName(string path) => Path.Join(name, Path.GetFileName(path));
    }

    /// <param name="fullPath">The file.</param>
    /// <param name="name">Its path as the user has written it.</param>
    /// <exception cref="MigrationException">The file cannot be used.</exception>
    public static FilePlan ReadFile(string fullPath, string name)
    {
        if (!File.Exists(fullPath))
        {
            throw CreateNotFoundException(name, $"file {fullPath}", name);
        }

        var plan = new FilePlan([MigrationFile.From(fullPath, name)], isNamed: true);
        plan.ThrowIfIncomplete();
        if (plan.IsEmpty)
        {
            throw new MigrationException($"{plan.Remarks.FirstOrDefault()?.Text ?? $"{name} contains nothing to load"}.");
        }

        return plan;
    }

    private static MigrationException CreateNotFoundException(string name, string missing, string pattern) => new(
        $"The migration '{name}' does not exist: there is no {missing}. "
        + $"Let the build copy it: <None Update=\"{pattern}\" CopyToOutputDirectory=\"PreserveNewest\" />.");

    private static bool IsHidden(string path) => Path.GetFileName(path).StartsWith('.');

    private static bool IsDocumentation(string path) => path.EndsWith(".md", StringComparison.OrdinalIgnoreCase)
        || Path.GetFileName(path).ToUpperInvariant() is "README" or "README.TXT" or "LICENSE" or "LICENSE.TXT";

    private static bool HasContent(string directory) => !IsHidden(directory)
        && (Directory.EnumerateFiles(directory).Any(path => !IsHidden(path) && !IsDocumentation(path))
            || Directory.EnumerateDirectories(directory).Any(HasContent));

    private static void ThrowIfEncrypted(MigrationFile file)
    {
        var cipher = File.ReadAllText(file.FullPath).Trim();
        if (cipher is not ("" or "none"))
        {
            throw new MigrationException($"{file.Name} says that the dump is encrypted. Dump it again without --encryption.keyfile.");
        }
    }

    /// <summary>Reads definitions whose name is that of the file, unless they have their own.</summary>
    private static List<Definition> ReadNamedDefinitions(MigrationFile file, params IReadOnlyCollection<string> omitted)
    {
        var definitions = DocumentReader.ReadDefinitions(file).ConvertAll(read => read with { Body = DumpFormat.Omit(read.Body, omitted) });
        if (definitions.Count == 0)
        {
            throw new MigrationException($"{file.Name} contains no definition.");
        }

        definitions.ForEach(definition => definition.Body["name"] ??= file.Subject);
        return definitions;
    }

    private void ThrowIfIncomplete()
    {
        if (_problems.Count > 0)
        {
            throw new MigrationException(string.Join(" ", _problems));
        }
    }

    private IEnumerable<string> FindMissingAndDoubledFiles()
    {
        var files = Steps.Where(step => step.Collection is not null).ToLookup(step => step.Collection);

        // Only a split dump has no file for an empty collection.
        var hasFileForEach = Steps.Exists(step => step is { IsDumped: true, File.IsPart: false });
        foreach (var collection in Collections.Where(collection => !files.Contains(collection.Name)))
        {
            if (collection.StatedCount > 0)
            {
                yield return $"{collection.File.Name} counts {collection.StatedCount} documents, but their file is missing. "
                    + "Add it, or remove the attribute 'count'.";
            }
            else if (collection.IsDumped && hasFileForEach)
            {
                yield return $"The collection of {collection.File.Name} would be empty, because the dump lacks its file of documents. "
                    + $"Add it, or an empty file {collection.File.Subject}.data.json.";
            }
        }

        foreach (var group in files)
        {
            var unnumbered = group.Where(step => step.Stage == FileStage.Documents).Select(step => step.File).ToList();
            if (unnumbered.Count > 1 && !unnumbered.TrueForAll(file => file.IsPart))
            {
                yield return $"{string.Join(" and ", unnumbered.Select(file => file.Name))} would all be loaded into {group.Key}. "
                    + $"Remove the copies, or number the files, as in 01-{group.Key}.json.";
            }
        }
    }

    private void Add(MigrationFile file)
    {
        if (IsHidden(file.FullPath) || IsDocumentation(file.FullPath))
        {
            Remarks.Add(Remark.Note($"{file.Name} was not loaded, because it is documentation or a hidden file"));
            return;
        }

        if (DumpFormat.IsEncryptionFile(file) || DumpFormat.IsDescription(file) || (_isDump && DumpFormat.IsProgressFile(file)))
        {
            return;
        }

        switch (file.Kind)
        {
            case FileKind.Structure:
                AddCollection(CollectionDefinition.Read(file, _isDump));
                break;
            case FileKind.Documents or FileKind.DumpData:
                AddDocuments(file);
                break;
            case FileKind.Aql:
                Steps.Add(new FileStep(file, Collection: null, IsDumped: false));
                break;
            case FileKind.Graph:
                Graphs.AddRange(ReadNamedDefinitions(file));
                break;
            case FileKind.View:
                Views.AddRange(ReadNamedDefinitions(file, "id", "globallyUniqueId"));
                break;
            case FileKind.Analyzer:
                Analyzers.AddRange(ReadNamedDefinitions(file));
                break;
            case FileKind.VelocyPack:
                throw new MigrationException($"{file.Name} is in the binary format VelocyPack. Dump it again with --dump-vpack false.");
            default:
                _problems.Add($"{file.Name} would be left out, because migrations are {KnownExtensions}. "
                    + "Convert it, or move it elsewhere and do its work with ArangoMigration.FromCode.");
                break;
        }
    }

    private void AddCollection(CollectionDefinition collection)
    {
        if (collection.Name.StartsWith('_'))
        {
            LeaveOutSystemCollection(collection.File, collection.Name, collection.IsDumped, hasDocuments: false);
            return;
        }

        if (Collections.Find(other => other.Name == collection.Name) is { } first)
        {
            throw new MigrationException($"{first.File.Name} and {collection.File.Name} both define the collection {collection.Name}.");
        }

        Collections.Add(collection);
        _problems.AddRange(collection.FindMistakes().Select(mistake => $"{collection.File.Name}: {mistake}"));
        Remarks.AddRange(collection.FindSurprises().Select(surprise => Remark.Warning($"{collection.File.Name}: {surprise}")));
    }

    private void LeaveOutSystemCollection(MigrationFile file, string name, bool isHarmless, bool hasDocuments)
    {
        if (isHarmless)
        {
            Remarks.Add(new Remark($"{file.Name} was not loaded, because {name} is a system collection", IsWarning: hasDocuments));
        }
        else
        {
            _problems.Add($"{file.Name} would be left out, because {name} is a system collection. "
                + "Remove the file, and do its work with ArangoMigration.FromCode.");
        }
    }

    private void AddDocuments(MigrationFile file)
    {
        var collection = Collections.Find(defined => defined.File.Subject == file.Subject || defined.Name == file.Subject)
            ?? Collections.Find(defined => defined.File.Subject.Equals(file.Subject, StringComparison.OrdinalIgnoreCase));
        var name = collection?.Name ?? file.Subject;
        if (name.Equals("_graphs", StringComparison.OrdinalIgnoreCase))
        {
            Graphs.AddRange(DumpFormat.ReadGraphs(file));
        }
        else if (name.Equals("_analyzers", StringComparison.OrdinalIgnoreCase))
        {
            Analyzers.AddRange(DumpFormat.ReadAnalyzers(file));
        }
        else if (name.StartsWith('_'))
        {
            using var reader = new DocumentReader(file);
            var hasDocuments = reader.Read();

            // An empty file loses nothing.
            LeaveOutSystemCollection(file, name, _isDump || file.Kind == FileKind.DumpData || !hasDocuments, hasDocuments);
        }
        else
        {
            Steps.Add(new FileStep(file, name, file.Kind == FileKind.DumpData && (_isDump || collection is { IsDumped: true })));
        }
    }
}

/// <summary>A file with documents or queries.</summary>
/// <param name="File">The file.</param>
/// <param name="Collection">The collection that gets its documents; null for queries.</param>
/// <param name="IsDumped">Whether <c>arangodump</c> has written it.</param>
internal sealed record FileStep(MigrationFile File, string? Collection, bool IsDumped)
{
    /// <summary>When it runs. The files of a dump have no order; a number in their name is the ID of the collection.</summary>
    public FileStage Stage
    {
        get
        {
            if (File.Number.Length > 0 && !IsDumped)
            {
                return FileStage.Numbered;
            }

            return Collection is null ? FileStage.Queries : FileStage.Documents;
        }
    }

    /// <summary>Returns the text of a file with queries.</summary>
    /// <exception cref="MigrationException">The file cannot be read.</exception>
    public string ReadText()
    {
        try
        {
            return TextFile.Decode(System.IO.File.ReadAllBytes(File.FullPath), File.Name);
        }
        catch (InvalidDataException e)
        {
            throw new MigrationException(e.Message, e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new MigrationException($"{File.Name} cannot be read: {e.Message}", e);
        }
    }
}

/// <summary>The groups in which the files with documents and queries run.</summary>
internal enum FileStage
{
    Documents,
    Numbered,
    Queries,
}
