using System.ComponentModel;

namespace Armadillo.Testing.MigrationFolders;

/// <summary>Consecutive lines of a migration that run together. The parts of a file, joined, keep its line numbers.</summary>
/// <param name="Text">The bytes of the SQL, each as one Latin-1 character, because a script may choose its own encoding.</param>
/// <param name="Transaction">Whether the part runs in a transaction.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ScriptPart(string Text, ScriptTransaction Transaction);
