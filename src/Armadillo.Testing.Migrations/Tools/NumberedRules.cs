using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>The convention of folders that show no tool.</summary>
internal sealed class NumberedRules() : ToolRules(MigrationTool.Numbered, "numbered files")
{
    public override bool HasSections => true;

    public override void Select(FolderListing folder) => new NumberedSelection(folder, Defaults).Select();

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source) =>
        [new(source.Text, SqlxRules.DisablesTransaction(source.Text) ? ScriptTransaction.None : ScriptTransaction.IfNeeded)];
}
