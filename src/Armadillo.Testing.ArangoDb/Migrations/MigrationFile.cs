using System.Text.RegularExpressions;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>What the name of a file says about its content.</summary>
internal enum FileKind
{
    Unknown,

    /// <summary>Documents, as an array or as JSON Lines.</summary>
    Documents,

    /// <summary>Documents under a name that <c>arangodump</c> writes.</summary>
    DumpData,

    /// <summary>Documents from <c>arangodump --dump-vpack</c>.</summary>
    VelocyPack,

    Structure,
    Graph,
    View,
    Analyzer,
    Aql,
}

/// <summary>A file of a migration.</summary>
/// <param name="FullPath">Where it is.</param>
/// <param name="Name">Its path as the user has written it, for messages.</param>
/// <param name="Kind">What it contains.</param>
/// <param name="Subject">The collection, graph, view or analyzer that its name stands for.</param>
/// <param name="Number">The digits with which its name begins; empty for none. The name of a collection cannot begin with a digit.</param>
internal sealed partial record MigrationFile(string FullPath, string Name, FileKind Kind, string Subject, string Number)
{
    private const string GzipExtension = ".gz";

    /// <summary>Longer suffixes come first.</summary>
    private static readonly (string Suffix, FileKind Kind)[] _suffixes =
    [
        (".structure.json", FileKind.Structure),
        (".graph.json", FileKind.Graph),
        (".view.json", FileKind.View),
        (".analyzer.json", FileKind.Analyzer),
        (".data.json", FileKind.DumpData),
        (".data.vpack", FileKind.VelocyPack),
        (".json", FileKind.Documents),
        (".jsonl", FileKind.Documents),
        (".ndjson", FileKind.Documents),
        (".aql", FileKind.Aql),
    ];

    public string FileName => Path.GetFileName(FullPath);

    public bool HasDocuments => Kind is FileKind.Documents or FileKind.DumpData;

    /// <summary>The path of the file from which this one was compressed; null unless its name ends with <c>.gz</c>.</summary>
    public string? UncompressedPath =>
        FullPath.EndsWith(GzipExtension, StringComparison.OrdinalIgnoreCase) ? FullPath[..^GzipExtension.Length] : null;

    /// <summary>Whether it is one of several files that <c>arangodump --split-files</c> has written for a collection.</summary>
    public bool IsPart => Kind == FileKind.DumpData && PartSuffix().IsMatch(FileName);

    public static MigrationFile From(string fullPath, string name)
    {
        var fileName = Path.GetFileName(fullPath);
        var isCompressed = fileName.EndsWith(GzipExtension, StringComparison.OrdinalIgnoreCase);
        if (isCompressed)
        {
            fileName = fileName[..^GzipExtension.Length];
        }

        var (suffix, kind) = Array.Find(_suffixes, entry => fileName.EndsWith(entry.Suffix, StringComparison.OrdinalIgnoreCase));
        if (kind == FileKind.Unknown || (kind == FileKind.Aql && isCompressed))
        {
            return new MigrationFile(fullPath, name, FileKind.Unknown, fileName, Number: "");
        }

        var stem = fileName[..^suffix.Length];
        if (kind is FileKind.DumpData or FileKind.Structure or FileKind.View)
        {
            stem = DumpSuffix().Replace(stem, "");
        }

        // In the name of a collection, digits without a separator are a mistake that the server reports.
        var number = NumberPrefix().Match(stem).Value;
        if (kind == FileKind.Aql && number.Length == 0)
        {
            number = AttachedNumber().Match(stem).Value;
        }

        var subject = number.Length < stem.Length ? stem[number.Length..] : stem;
        return new MigrationFile(fullPath, name, kind, subject, number.TrimEnd('-', '_', '.', ' '));
    }

    /// <summary>Returns a text that sorts like a name whose digits count as numbers, so that 2 comes before 10.</summary>
    public static string GetSortKey(string name) => Digits().Replace(name, digits => digits.Value.PadLeft(20, '0')).ToUpperInvariant();

    /// <summary>
    /// Returns whether the file takes back a migration, as <c>02-a.down.aql</c> and <c>U2__a.aql</c> do. A word such as the last one in
    /// <c>02_mark_down.aql</c> counts only beside the file that it would take back.
    /// </summary>
    /// <param name="fileNames">The names of all files of the directory, in a set that ignores letter case.</param>
    public bool IsUndo(IReadOnlySet<string> fileNames)
    {
        if (Kind != FileKind.Aql)
        {
            return false;
        }

        var match = UndoSuffix().Match(FileName);
        var (stem, separator) = (FileName[..match.Index], match.Groups[1].Value);
        return UndoPrefix().IsMatch(FileName)
            || (match.Success && (separator == "." || fileNames.Contains($"{stem}{separator}up.aql") || fileNames.Contains($"{stem}.aql")));
    }

    [GeneratedRegex(@"(^|[-_.])(?:down|undo|rollback)\.aql$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex UndoSuffix();

    [GeneratedRegex("^U[0-9][0-9._]*__", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex UndoPrefix();

    [GeneratedRegex(@"\.[0-9]+\.data\.json(\.gz)?$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex PartSuffix();

    /// <summary>As in <c>01b-fix</c> and <c>01Fix</c>.</summary>
    [GeneratedRegex("^[0-9]+(?:[A-Za-z](?![A-Za-z]))?", RegexOptions.CultureInvariant)]
    private static partial Regex AttachedNumber();

    /// <summary>The MD5 of the collection's name, and the number of a part from <c>--split-files</c>.</summary>
    [GeneratedRegex(@"_[0-9a-f]{32}(\.[0-9]+)?$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex DumpSuffix();

    /// <summary>As in <c>01-books</c>, <c>2026-01-05_books</c>, <c>V1__books</c> and <c>7</c>.</summary>
    [GeneratedRegex(@"^(?:[0-9]+(?:[-_. ]+|$))+|^[Vv][0-9]+(?:[._][0-9]+)*__", RegexOptions.CultureInvariant)]
    private static partial Regex NumberPrefix();

    [GeneratedRegex("[0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex Digits();
}
