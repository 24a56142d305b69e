using Armadillo.Testing.MigrationFolders.Reading;

namespace Armadillo.Testing.MigrationFolders.Tools;

/// <summary>The convention of folders that show no tool. It is also how a stray script runs.</summary>
internal sealed class NumberedRules() : ToolRules(MigrationTool.Numbered, "numbered files")
{
    public override bool HasSections => true;

    public override void Select(FolderListing folder) => new NumberedSelection(folder, Defaults).Select();

    public override IReadOnlyList<ScriptPart> Read(ScriptSource source)
    {
        var text = DownSections.RemoveAny(source.Text);
        if (source.Settings.HasDbUpName)
        {
            DbUpRules.ThrowIfStringIsVariable(source with { Text = text });
        }

        return [new(text, SqlxRules.DisablesTransaction(text) ? ScriptTransaction.None : ScriptTransaction.IfNeeded)];
    }
}
