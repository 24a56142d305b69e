using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>Prisma runs <c>migration.sql</c> of each subfolder, in text order.</summary>
/// <remarks>See https://github.com/prisma/prisma/blob/main/packages/migrate/src/utils/listMigrations.ts.</remarks>
internal sealed class PrismaRules() : ToolRules(MigrationTool.Prisma, "Prisma")
{
    public override FolderFile? FindEvidence(FolderListing folder)
    {
        var scripts = FindScripts(folder).ToList();
        if (IsProven(folder))
        {
            return scripts.FirstOrDefault();
        }

        return AreMigrationFolders(folder, scripts) ? scripts.Find(file => char.IsAsciiDigit(file.Parent[0])) : null;
    }

    public override bool IsProven(FolderListing folder) => folder.Find("migration_lock.toml") is not null;

    public override void Select(FolderListing folder) =>
        RunInOrder(folder, FindScripts(folder).OrderBy(file => GetSortKey(file.Parent), StringComparer.Ordinal));

    private static IEnumerable<FolderFile> FindScripts(FolderListing folder) =>
        folder.Files.Where(file => file.Depth == 1 && file.Name.Equals("migration.sql", StringComparison.OrdinalIgnoreCase));

    /// <summary>Prisma sorts with <c>localeCompare</c>, which ignores case, and puts '_' before '-' and the digits.</summary>
    private static string GetSortKey(string name) => name.Replace('_', '!').ToUpperInvariant();
}
