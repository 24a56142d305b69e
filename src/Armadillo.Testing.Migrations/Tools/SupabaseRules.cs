using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>The Supabase CLI runs <c>TIMESTAMP_name.sql</c> in text order, each file in a transaction.</summary>
/// <remarks>See list.go and file.go in https://github.com/supabase/cli/tree/develop/pkg/migration.</remarks>
internal sealed partial class SupabaseRules() : ToolRules(MigrationTool.Supabase, "Supabase")
{
    /// <summary>Until this version, the CLI wrote the platform's own schema into a first file named "init".</summary>
    private const long FirstOwnInitVersion = 20211209000000;

    public override FolderFile? FindEvidence(FolderListing folder)
    {
        var isInProject = string.Equals(folder.Directory.Parent?.Name, "supabase", StringComparison.OrdinalIgnoreCase);
        return isInProject ? FindTopFiles(folder, FileName()).FirstOrDefault() : null;
    }

    public override void Select(FolderListing folder)
    {
        if (folder.TopFiles.FirstOrDefault() is { } first && IsPlatformSchema(first))
        {
            folder.SkipInDoubt(first, "Supabase skips a first migration named init from before 2021-12-09");
        }

        var files = FindTopFiles(folder, FileName()).ToList();
        folder.Doubt(files.Where(file => UndoScripts.IsUndo(folder, file)), "may undo a migration, but Supabase runs it");
        RunInOrder(folder, files);
    }

    private static bool IsPlatformSchema(FolderFile file) =>
        InitName().IsMatch(file.Name) && MigrationNames.GetNumber(file.Name) < FirstOwnInitVersion;

    [GeneratedRegex(@"^[0-9]+_.*\.sql$", MigrationNames.Options)]
    private static partial Regex FileName();

    [GeneratedRegex(@"^[0-9]{14}_init\.sql$")]
    private static partial Regex InitName();
}
