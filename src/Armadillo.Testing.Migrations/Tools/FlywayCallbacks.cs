using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>Runs the callbacks of Flyway at their events in <c>flyway migrate</c>, and skips those of other commands.</summary>
/// <remarks>See https://github.com/flyway/flyway/blob/main/flyway-core/src/main/java/org/flywaydb/core/api/callback/Event.java.</remarks>
internal sealed partial class FlywayCallbacks
{
    private static readonly string[] _firstEvents = ["afterConnect", "beforeValidate", "afterValidate", "beforeMigrate"];
    private static readonly string[] _lastEvents = ["afterMigrateApplied", "afterMigrate"];

    private readonly FolderListing _folder;
    private readonly ILookup<string, FolderFile> _files;

    public FlywayCallbacks(FolderListing folder)
    {
        _folder = folder;
        _files = folder.Files.Where(IsCallback)
            .OrderBy(file => Path.GetFileNameWithoutExtension(file.Name).Replace('_', ' '), StringComparer.Ordinal)
            .ToLookup(file => CallbackName().Match(file.Name).Groups["event"].Value);
        foreach (var file in _files["beforeEachMigrateStatement"].Concat(_files["afterEachMigrateStatement"]))
        {
            folder.Refuse(file, $"{file} is a callback for each statement, which cannot run here. Run Flyway with SqlMigration.FromCode.");
        }

        // Flyway runs these in the session of the migration. Here, each file has its own.
        foreach (var file in _files["afterConnect"].Concat(_files["beforeEachMigrate"]))
        {
            if (SessionSetting().IsMatch(file.Text))
            {
                folder.Refuse(
                    file,
                    $"{file} changes the session of the migrations, but here each file has its own session. Run Flyway itself with "
                    + "SqlMigration.FromCode. Or make the setting a default of the database in an earlier migration, and do not copy "
                    + $"the file: {folder.Call.WithoutCopyOf(file)}.");
            }
        }
    }

    public static bool IsCallback(FolderFile file) => FlywayFile.IsScript(file) && CallbackName().IsMatch(file.Name);

    public void RunBeforeAll() => Array.ForEach(_firstEvents, Run);

    public void RunMigration(FolderFile migration)
    {
        if (FlywayFile.Configure(_folder, migration) is { } settings)
        {
            Run("beforeEachMigrate");
            _folder.Run(migration, settings);
            Run("afterEachMigrate");
        }
    }

    public void RunAfterVersions(bool hasRepeatable)
    {
        Run("afterVersioned");
        if (hasRepeatable)
        {
            Run("beforeRepeatables");
        }
    }

    public void RunAfterAll()
    {
        Array.ForEach(_lastEvents, Run);

        // An ordinary script may have this name by chance.
        foreach (var file in _files["createSchema"])
        {
            _folder.SkipInDoubt(file, "a callback for the schemas that Flyway itself creates");
        }

        foreach (var file in _files.SelectMany(files => files))
        {
            _folder.Skip(file, "a callback whose event does not occur in 'flyway migrate'");
        }
    }

    private void Run(string eventName)
    {
        foreach (var file in _files[eventName])
        {
            if (FlywayFile.Configure(_folder, file) is { } settings)
            {
                _folder.Run(file, settings);
            }
        }
    }

    [GeneratedRegex(
        @"^(?<event>(before|after)(Clean|Migrate|EachMigrate|Undo|EachUndo|Validate|Baseline|Repair|Info|Connect|CreateSchema)"
        + @"(Statement)?(Error|Applied|OperationFinish)?|beforeRepeatables|afterVersioned|createSchema)(__.*)?\.\w+$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex CallbackName();

    /// <summary>A timeout cannot change what the migrations create.</summary>
    [GeneratedRegex(
        @"(\A|;|--.*\n|\*/)[ \t\r\n]{0,100}(SET\s(?!\s*((SESSION|LOCAL)\s+)?\w+_timeout\b)|USE\s|SELECT\s+(pg_catalog\.)?set_config\b)",
        ScriptText.MarkerOptions)]
    private static partial Regex SessionSetting();
}
