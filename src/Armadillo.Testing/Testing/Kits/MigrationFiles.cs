using System.Text.RegularExpressions;

namespace Armadillo.Testing.Kits;

/// <summary>
/// Finds the SQL files of a directory that create a new database, in the order of the tools that people use: Flyway, Prisma, dbmate, goose, golang-migrate,
/// Diesel and files with numbers or dates.
/// </summary>
public static partial class MigrationFiles
{
    /// <summary>The first line may have a byte order mark, also as the three bytes of UTF-8 read as Latin-1.</summary>
    private const string LineStart = @"(^|(?<=\r))(\uFEFF|\xEF\xBB\xBF)?";

    private static readonly EnumerationOptions _anyCase = new() { MatchCasing = MatchCasing.CaseInsensitive };

    /// <summary>Returns the full paths, in the order in which the files must run.</summary>
    /// <param name="path">The directory. A relative path starts at the directory of the test assembly.</param>
    /// <exception cref="DirectoryNotFoundException">It does not exist.</exception>
    /// <exception cref="SpecException">It has no migration.</exception>
    public static IReadOnlyList<string> Find(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        var directory = Path.GetFullPath(path, AppContext.BaseDirectory);
        if (!Directory.Exists(directory))
        {
            throw new DirectoryNotFoundException($"There is no directory '{directory}' with migrations. Let the build copy it: <Content Include=\"{path}/**\" CopyToOutputDirectory=\"PreserveNewest\" />.");
        }

        var files = FindIn(directory);

        // Some tools write a folder for each migration.
        files = files.Count > 0 ? files : [.. Directory.GetDirectories(directory).OrderBy(GetSortKey, StringComparer.Ordinal).SelectMany(FindIn)];
        return files.Count > 0 ? files : throw new SpecException(
            "Migrations", [$"The directory '{directory}' has no migration: neither it nor its folders contain SQL files that create something. Let the build copy them: <Content Include=\"{path}/**\" CopyToOutputDirectory=\"PreserveNewest\" />."]);
    }

    /// <summary>Returns the SQL without the part that undoes the migration; its lines stay, as empty ones, so that errors name the right line.</summary>
    /// <param name="sql">The text. To keep the bytes of a file in an unknown encoding, decode and encode them as Latin-1.</param>
    public static string RemoveDownPart(string sql)
    {
        ArgumentNullException.ThrowIfNull(sql);
        var isDown = false;

        // Without its counterpart, "-- Down migration is not possible" is a comment.
        var hasUpMarker = UpMarker().IsMatch(sql);
        return !DownMarker().IsMatch(sql) ? sql : Line().Replace(sql, match =>
        {
            var line = match.Value;
            var isMarker = DownMarker().Match(line) is { Success: true } marker && (hasUpMarker || !marker.Groups["remark"].Success);
            isDown = isMarker || (isDown && !UpMarker().IsMatch(line));
            return isDown ? "" : line;
        });
    }

    private static List<string> FindIn(string directory)
    {
        var allFiles = Directory.GetFiles(directory, "*.sql", _anyCase);
        var names = allFiles.Select(file => Path.GetFileName(file)).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var files = allFiles.Where(file => !IsUndoFile(Path.GetFileName(file), names)).OrderBy(GetSortKey, StringComparer.Ordinal).ToList();

        // For a new database, Flyway begins with its newest baseline.
        var baseline = files.FindLast(file => Baseline().IsMatch(Path.GetFileName(file)));
        return baseline is null ? files : [.. files.Where(file => file == baseline || (!Baseline().IsMatch(Path.GetFileName(file)) && string.CompareOrdinal(GetSortKey(file).Split(' ')[0], GetSortKey(baseline).Split(' ')[0]) > 0))];
    }

    /// <param name="name">Name of a file.</param>
    /// <param name="names">Those of all files in its directory.</param>
    private static bool IsUndoFile(string name, HashSet<string> names)
    {
        if (name.StartsWith("R__", StringComparison.Ordinal))
        {
            return false;
        }

        // What follows the version of Flyway is a free description.
        if (!FlywayVersion().IsMatch(name) && UndoFile().IsMatch(name))
        {
            return true;
        }

        // Any other name may just end with the word, as in add_drill_down.sql, unless the file that it undoes is there, too.
        if (UndoSuffix().Match(name) is not { Success: true } suffix)
        {
            return false;
        }

        var stem = name[..suffix.Index];
        var separator = suffix.Value[0];
        return names.Contains($"{stem}{separator}up.sql") || names.Contains($"{stem}{separator}do.sql") || names.Contains($"{stem}.sql");
    }

    private static string GetSortKey(string path)
    {
        var name = Path.GetFileName(path);
        if (FlywayVersion().Match(name) is { Success: true } match)
        {
            // 1.2 comes after 1 and before 1.10. The letter is left out, so that baselines have their place among versions.
            return $"V{string.Join('.', match.Groups["version"].Value.Split('.', '_').Select(PadNumber))} {name}";
        }

        // Repeatable migrations of Flyway come last.
        return (name.StartsWith("R__", StringComparison.Ordinal) ? "W" : "") + Number().Replace(name, number => PadNumber(number.Value));
    }

    private static string PadNumber(string digits) => digits.TrimStart('0').PadLeft(20, '0');

    [GeneratedRegex("^[VB](?<version>[0-9]+([._][0-9]+)*)__", RegexOptions.ExplicitCapture)]
    private static partial Regex FlywayVersion();

    [GeneratedRegex("^B[0-9]+([._][0-9]+)*__", RegexOptions.ExplicitCapture)]
    private static partial Regex Baseline();

    /// <summary>A line up to its line feed, or up to a carriage return that stands alone.</summary>
    [GeneratedRegex(@"[^\r\n]*\r(?=\n)|[^\r\n]+")]
    private static partial Regex Line();

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Number();

    /// <summary>
    /// Files that only undo: <c>U1__name.sql</c>, <c>1_name.down.sql</c>, <c>down.sql</c>, <c>1_down.sql</c>, <c>1.undo.name.sql</c>.
    /// </summary>
    [GeneratedRegex(
        @"^U[0-9]+([._][0-9]+)*__|(^|\.|^[0-9]+[_-])(down|undo)\.sql$|^[0-9]+\.undo\.",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase)]
    private static partial Regex UndoFile();

    [GeneratedRegex(@"[._-](down|undo)\.sql$", RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase)]
    private static partial Regex UndoSuffix();

    [GeneratedRegex(
        LineStart + @"--\s*((migrate:down|\+goose\s+down|\+migrate\s+down)\b|down\s+migration\b(?<remark>[ \t]+\w)?)",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex DownMarker();

    [GeneratedRegex(
        LineStart + @"--\s*(migrate:up|\+goose\s+up|\+migrate\s+up|up\s+migration)\b",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex UpMarker();
}
