using System.ComponentModel;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>Says whether a kit runs a part of a migration in a transaction.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ScriptTransaction
{
    /// <summary>No transaction. It is an error to leave one open.</summary>
    None,

    /// <summary>The tool does not decide. The part gets a transaction if one of its statements is meaningless without one.</summary>
    IfNeeded,

    /// <summary>The tool begins a transaction and commits it.</summary>
    ByTool,
}
