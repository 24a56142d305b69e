using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>What the files of a migration create, and in which order. Each file is in one of the lists, or has a remark.</summary>
internal sealed class FilePlan
{
    private const string KnownExtensions = ".json, .jsonl and .aql files";

    private readonly bool _isDump;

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

        Remarks.AddRange(FindMissingAndDoubledFiles().Select(Remark.Warning));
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
    /// <exception cref="MigrationException">A file cannot be used, or there is none.</exception>
    public static FilePlan ReadDirectory(string fullPath, string name)
    {
        if (!Directory.Exists(fullPath))
        {
            throw CreateNotFoundException(name, $"directory {fullPath}", $"{name.TrimEnd('/', '\\')}/**");
        }

        try
        {
            List<MigrationFile> files = [.. Directory.GetFiles(fullPath).Select(path => MigrationFile.From(path, GetName(path)))];
            var plan = new FilePlan(files, isNamed: false);
            var subdirectories = Directory.GetDirectories(fullPath).Select(GetName).Order(StringComparer.Ordinal).ToList();
            if (plan.IsEmpty && !plan._isDump)
            {
                var advice = subdirectories.Count > 0 ? $" Name one of its subdirectories: {string.Join(", ", subdirectories)}." : "";
                var remarks = string.Concat(plan.Remarks.Select(remark => $" {remark.Text}."));
                throw new MigrationException($"The directory {name} has no {KnownExtensions} to load.{advice}{remarks}");
            }

            if (plan.IsEmpty)
            {
                plan.Remarks.Add(Remark.Warning($"the dump {name} has no collections"));
            }

            plan.Remarks.AddRange(subdirectories.Select(directory => new Remark(
                $"{directory} was not loaded, because it is a subdirectory. Add a migration for it", !IsHidden(directory))));
            return plan;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new MigrationException($"The directory {name} cannot be read: {e.Message}", e);
        }

        string GetName(string path) => Path.Join(name, Path.GetFileName(path));
    }

    /// <inheritdoc cref="ReadDirectory"/>
    public static FilePlan ReadFile(string fullPath, string name)
    {
        if (!File.Exists(fullPath))
        {
            throw CreateNotFoundException(name, $"file {fullPath}", name);
        }

        var plan = new FilePlan([MigrationFile.From(fullPath, name)], isNamed: true);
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

    private IEnumerable<string> FindMissingAndDoubledFiles()
    {
        var files = Steps.Where(step => step.Collection is not null).ToLookup(step => step.Collection);

        // Only a split dump has no file for an empty collection.
        var hasFileForEach = Steps.Exists(step => step is { IsDumped: true, File.IsPart: false });
        foreach (var collection in Collections.Where(collection => !files.Contains(collection.Name)))
        {
            if (collection.StatedCount > 0)
            {
                yield return $"{collection.File.Name} counts {collection.StatedCount} documents, but their file is missing";
            }
            else if (collection.IsDumped && hasFileForEach)
            {
                yield return $"the collection of {collection.File.Name} is empty, because the dump lacks its file of documents";
            }
        }

        foreach (var group in files)
        {
            var unnumbered = group.Where(step => step.Stage == FileStage.Documents).Select(step => step.File).ToList();
            if (unnumbered.Count > 1 && !unnumbered.TrueForAll(file => file.IsPart))
            {
                yield return $"{string.Join(" and ", unnumbered.Select(file => file.Name))} were all loaded into {group.Key}";
            }
        }
    }

    private void Add(MigrationFile file)
    {
        if (IsHidden(file.FullPath) || file.FileName.EndsWith(".md", StringComparison.OrdinalIgnoreCase))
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
                Remarks.Add(Remark.Warning($"{file.Name} was not loaded, because migrations are {KnownExtensions}"));
                break;
        }
    }

    private void AddCollection(CollectionDefinition collection)
    {
        if (collection.Name.StartsWith('_'))
        {
            Remarks.Add(new Remark($"{collection.File.Name} was not loaded, because it defines a system collection", !collection.IsDumped));
            return;
        }

        if (Collections.Find(other => other.Name == collection.Name) is { } first)
        {
            throw new MigrationException($"{first.File.Name} and {collection.File.Name} both define the collection {collection.Name}.");
        }

        Collections.Add(collection);
        Remarks.AddRange(collection.FindMistakes().Select(mistake => Remark.Warning($"{collection.File.Name}: {mistake}")));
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
            Remarks.Add(new Remark($"{file.Name} was not loaded, because {name} is a system collection", IsWarning: reader.Read()));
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
