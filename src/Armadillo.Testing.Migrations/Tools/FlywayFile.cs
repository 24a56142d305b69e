using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>A file with the name of a Flyway migration.</summary>
/// <param name="File">The file.</param>
/// <param name="Prefix">V for a version, B for a baseline, R for a repeatable migration, U for one that undoes a version.</param>
/// <param name="Version">A key whose text order is that of the versions.</param>
/// <param name="Description">What follows the version, with spaces for underscores.</param>
internal sealed partial record FlywayFile(FolderFile File, string Prefix, string Version, string Description)
{
    /// <returns>Null when the file is no migration to Flyway.</returns>
    public static FlywayFile? Parse(FolderFile file)
    {
        if (!IsScript(file) || MigrationName().Match(Path.GetFileNameWithoutExtension(file.Name)) is not { Success: true } name)
        {
            return null;
        }

        // 1.0 is the same version as 1.
        var version = MigrationNames.GetNaturalKey(TrailingZeros().Replace(name.Groups["version"].Value.Replace('_', '.'), ""));
        return new FlywayFile(file, file.Name[..1], version, name.Groups["description"].Value.Replace('_', ' '));
    }

    /// <summary>Whether a file is SQL, or code that Flyway runs.</summary>
    public static bool IsScript(FolderFile file) => ScriptExtension().IsMatch(file.Name);

    /// <summary>Returns Flyway's configuration file; null when it is not in the folder.</summary>
    public static FolderFile? FindConfiguration(FolderListing folder) => folder.Find("flyway.conf") ?? folder.Find("flyway.toml");

    /// <summary>Reads the <c>.conf</c> file of a migration or a callback.</summary>
    /// <returns>Null when the file was skipped or refused instead.</returns>
    public static ScriptSettings? Configure(FolderListing folder, FolderFile file)
    {
        var options = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        if (folder.Find($"{file.RelativePath}.conf") is { } configuration)
        {
            folder.Skip(configuration, "settings of a migration");
            foreach (var option in Option().Matches(configuration.Text).AsEnumerable())
            {
                options[option.Groups["key"].Value] = option.Groups["value"].Value.Trim().ToUpperInvariant();
            }
        }

        switch (options.GetValueOrDefault("shouldExecute", "TRUE"))
        {
            case "FALSE":
                folder.Skip(file, "shouldExecute is false");
                return null;
            case not "TRUE":
                folder.Refuse(file, $"{file}.conf has an expression in shouldExecute, which only Flyway can evaluate.");
                return null;
        }

        if (!file.IsSql)
        {
            folder.ReportUnsupported(file);
            return null;
        }

        return new ScriptSettings(MigrationTool.Flyway)
        {
            DisablesTransaction = options.GetValueOrDefault("executeInTransaction") == "FALSE",
            DisablesPlaceholders = options.GetValueOrDefault("placeholderReplacement") == "FALSE",
        };
    }

    [GeneratedRegex("^([VBU](?<version>[0-9]+([._][0-9]+)*)(__(?<description>.*))?|R__(?<description>.*))$", RegexOptions.ExplicitCapture)]
    private static partial Regex MigrationName();

    [GeneratedRegex(@"(\.0+)+$", RegexOptions.ExplicitCapture)]
    private static partial Regex TrailingZeros();

    [GeneratedRegex(@"\.(sql|java|kt|class|sh|bash|ps1|cmd|bat|py)$", MigrationNames.Options)]
    private static partial Regex ScriptExtension();

    [GeneratedRegex(@"^[ \t]*(flyway\.)?(?<key>\w+)[ \t]*=(?<value>.*)", ScriptText.MarkerOptions)]
    private static partial Regex Option();
}
