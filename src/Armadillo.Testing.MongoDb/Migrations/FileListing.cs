using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>Decides what each file of a migration contains, and in which order they are loaded. Leaving a file out is an error.</summary>
/// <param name="hasOwnMigration">Returns whether another migration names a file or a subdirectory.</param>
internal sealed partial class FileListing(Predicate<string> hasOwnMigration)
{
    private const string KnownFiles = ".json, .jsonl, .bson and .js files, and archives of mongodump";

    /// <param name="path">The directory.</param>
    /// <param name="name">Its path as the user has written it.</param>
    public List<MigrationFile> ReadDirectory(string path, string name)
    {
        if (!Directory.Exists(path))
        {
            throw NotFound(name, $"directory {path}", $"{name.TrimEnd('/', '\\')}/**");
        }

        var subdirectories = Directory.GetDirectories(path).Where(IsLeftToThis).ToList();
        var isDump = subdirectories.Count > 0 && subdirectories.TrueForAll(HasDumpFiles);
        if (subdirectories is [var other, ..] && !isDump)
        {
            var otherName = Path.Join(name, Path.GetFileName(other)).Replace('\\', '/');
            throw new MigrationException($"{otherName} would be left out, because it is a subdirectory. "
                + $"Add MongoMigration.FromDirectory(\"{otherName}\"), or move it elsewhere.");
        }

        var files = ReadFiles(path, name, hasDumps: isDump);
        foreach (var directory in subdirectories)
        {
            var directoryName = Path.Join(name, Path.GetFileName(directory));
            files.AddRange(DumpedDatabases.IsOfServer(Path.GetFileName(directory))
                ? [new MigrationFile(directory, directoryName, FileKind.ServerState)]
                : ReadFiles(directory, directoryName, hasDumps: false));
        }

        if (files.TrueForAll(file => file.Kind == FileKind.ServerState))
        {
            throw new MigrationException($"The directory {name} has nothing to load. Migrations are {KnownFiles}.");
        }

        ThrowIfLoadedTwice(files);
        ThrowIfScriptLoadsFile(files);
        return [.. files.OrderBy(GetStage).ThenBy(file => BigInteger.Parse($"0{file.Number}", CultureInfo.InvariantCulture))
            .ThenBy(file => file.FullPath, StringComparer.Ordinal)];
    }

    /// <param name="path">The file.</param>
    /// <param name="name">Its path as the user has written it.</param>
    /// <param name="collection">The collection that the user has named.</param>
    public static List<MigrationFile> ReadFile(string path, string name, string? collection)
    {
        if (!File.Exists(path))
        {
            throw NotFound(name, $"file {path}", name);
        }

        var file = Describe(path, name, collection);
        if (collection is not null && file.Kind is FileKind.Archive or FileKind.Script)
        {
            throw new MigrationException($"{name} chooses its own collections. Remove the argument '{nameof(collection)}'.");
        }

        if (file.Kind is FileKind.Bson or FileKind.Json && FindSibling(path, "metadata.json") is { } metadata)
        {
            return [Describe(metadata, Path.Join(Path.GetDirectoryName(name), Path.GetFileName(metadata)), collection), file];
        }

        return [file];
    }

    /// <summary>Numbered files come after the other documents, and before the other scripts.</summary>
    private static (FileKind Kind, bool IsLater) GetStage(MigrationFile file) =>
        file.Number.Length > 0 ? (FileKind.Json, true) : (file.Kind, false);

    private static MigrationException NotFound(string name, string missing, string pattern) => new(
        $"The migration '{name}' does not exist: there is no {missing}. "
        + $"Let the build copy it: <None Update=\"{pattern}\" CopyToOutputDirectory=\"PreserveNewest\" />.");

    private static bool IsContent(string path) => !HiddenOrDocumentation().IsMatch(Path.GetFileName(path));

    private static bool HasDumpFiles(string directory) => !Directory.EnumerateDirectories(directory).Any(IsContent) && HasBson(directory);

    private static bool HasBson(string directory) => Directory.EnumerateFiles(directory).Any(path => SplitName(path).Kind == FileKind.Bson);

    private static string? FindSibling(string path, string extension)
    {
        var sibling = Path.Join(Path.GetDirectoryName(path), $"{SplitName(path).Stem}.{extension}");
        return Array.Find([sibling, $"{sibling}.gz"], File.Exists);
    }

    private static (string Stem, FileKind? Kind) SplitName(string path)
    {
        var match = Extension().Match(Path.GetFileName(path));
        FileKind? kind = match.Groups["kind"].Value.ToUpperInvariant() switch
        {
            "METADATA.JSON" => FileKind.Metadata,
            "JSON" or "JSONL" or "NDJSON" => FileKind.Json,
            "BSON" => FileKind.Bson,
            "JS" => FileKind.Script,
            _ => null,
        };
        return (match.Groups["stem"].Value, kind);
    }

    private static MigrationFile Describe(string path, string name, string? collection)
    {
        var (stem, kind) = SplitName(path);
        if (Archive.IsArchive(path))
        {
            return new MigrationFile(path, name, FileKind.Archive);
        }

        var file = new MigrationFile(path, name, kind ?? throw Unknown(name));
        if (kind == FileKind.Script)
        {
            return file with { Number = string.Concat(stem.TakeWhile(char.IsAsciiDigit)) };
        }

        if (collection is not null)
        {
            return file with { Collection = collection };
        }

        // mongodump escapes names, and shortens long ones, which only the metadata then has in full.
        if (FindSibling(path, "metadata.json") is { } metadata)
        {
            var metadataName = Path.Join(Path.GetDirectoryName(name), Path.GetFileName(metadata));
            if (CollectionMetadata.Read(file with { FullPath = metadata, Name = metadataName }).StatedName is { } stated)
            {
                return file with { Collection = stated };
            }
        }

        var isDumped = kind == FileKind.Bson || FindSibling(path, "bson") is not null;
        return isDumped ? file with { Collection = Uri.UnescapeDataString(stem) } : NameJsonFile(file, stem);
    }

    private static MigrationException Unknown(string name) => new($"{name} would be left out, because migrations are {KnownFiles}. "
        + "Convert it, or move it elsewhere and do its work with MongoMigration.FromCode.");

    /// <summary>Compass writes <c>shop.users.json</c> for <c>users</c>, whereas <c>fs.files</c> is a collection.</summary>
    private static MigrationFile NameJsonFile(MigrationFile file, string stem) => PlainName().Match(stem) is { Success: true } match
        ? file with { Collection = match.Groups["name"].Value, Number = file.Kind == FileKind.Json ? match.Groups["number"].Value : "" }
        : throw new MigrationException($"The name of {file.Name} does not show whether its collection is {stem} or a part of that. "
            + $"Rename the file, or write MongoMigration.FromFile(\"{file.Name.Replace('\\', '/')}\", collection: \"…\").");

    private static void ThrowIfLoadedTwice(List<MigrationFile> files)
    {
        var copies = files.Where(file => file.Kind is FileKind.Json or FileKind.Bson)
            .GroupBy(file => (file.Source, file.Collection, file.Number)).FirstOrDefault(group => group.Count() > 1);
        if (copies is not null)
        {
            throw new MigrationException($"{string.Join(" and ", copies.Select(file => file.Name))} would all be loaded into "
                + $"{copies.Key.Collection}. Remove the copies, or give each JSON file a number, as in 01-{copies.Key.Collection}.json.");
        }

        var spellings = files.Where(file => file.Source is null).GroupBy(file => file.Collection, StringComparer.OrdinalIgnoreCase)
            .FirstOrDefault(group => group.DistinctBy(file => file.Collection).Count() > 1);
        if (spellings is not null)
        {
            throw new MigrationException($"{string.Join(" and ", spellings.Select(file => file.Name))} are for different collections, "
                + "whose names differ only in case. Use one spelling, or list the files with MongoMigration.FromFile.");
        }
    }

    private static void ThrowIfScriptLoadsFile(List<MigrationFile> files)
    {
        var byName = files.ToLookup(file => Path.GetFileName(file.FullPath));
        var documents = files.FindAll(file => file.Kind == FileKind.Json);
        foreach (var script in files.Where(file => file.Kind == FileKind.Script))
        {
            // A script may compute the rest of the name.
            var quoted = QuotedFileName().Matches(Script.ReadText(script))
                .SelectMany(match => match.Value.EndsWith(".json", StringComparison.Ordinal) ? documents : byName[match.Value]);
            if (quoted.FirstOrDefault(file => file != script) is { } named)
            {
                throw new MigrationException($"{script.Name} may read {named.Name}, which might then be loaded twice. "
                    + "List the files to load with MongoMigration.FromFile.");
            }
        }
    }

    /// <summary>Returns whether a file, or anything in a directory, is content that no other migration loads.</summary>
    private bool IsLeftToThis(string path) => IsContent(path) && !hasOwnMigration(path)
        && (File.Exists(path) || Directory.EnumerateFileSystemEntries(path).Any(IsLeftToThis));

    /// <param name="directory">The directory.</param>
    /// <param name="name">Its path as the user has written it.</param>
    /// <param name="hasDumps">Whether its subdirectories are dumped databases.</param>
    private List<MigrationFile> ReadFiles(string directory, string name, bool hasDumps)
    {
        var source = HasBson(directory) && !hasDumps ? Path.GetFileName(directory) : null;
        var files = new List<MigrationFile>();
        foreach (var path in Directory.EnumerateFiles(directory).Where(IsLeftToThis))
        {
            var fileName = Path.Join(name, Path.GetFileName(path));
            files.Add((hasDumps || source is not null) && ServerStateName().IsMatch(Path.GetFileName(path))
                ? new MigrationFile(path, fileName, FileKind.ServerState)
                : Describe(path, fileName, collection: null) with { Source = source });
        }

        return files;
    }

    [GeneratedRegex(@"^(?<stem>.+?)\.((?<kind>metadata\.json|jsonl?|ndjson|bson)(\.gz)?|(?<kind>js))$", RegexOptions.IgnoreCase)]
    private static partial Regex Extension();

    [GeneratedRegex(@"^\.|\.md$|^(README|LICENSE)(\.txt)?$", RegexOptions.IgnoreCase)]
    private static partial Regex HiddenOrDocumentation();

    [GeneratedRegex("""(?<=["'`/])[^"'`/]+(?=["'`])""")]
    private static partial Regex QuotedFileName();

    /// <summary>A longer number without a leading zero may be a year that belongs to the name.</summary>
    [GeneratedRegex("^((?<number>0[0-9]*|[0-9]{1,3})[-_. ]+)?(?![0-9]+[-_ ])(?<name>[^.]+)$")]
    private static partial Regex PlainName();

    /// <summary>The metadata repeats the indexes and views.</summary>
    [GeneratedRegex(@"^(prelude\.json|oplog\.bson|((\$|%24)admin\.)?system\.(users|roles|version|profile|indexes|views)\..*)(\.gz)?$")]
    private static partial Regex ServerStateName();
}
