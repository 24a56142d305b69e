using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>An option of a <see cref="ServerCommand"/>.</summary>
/// <param name="Name">Its name with the dashes. Without dashes, an environment variable of the caller: the way to pass a secret.</param>
/// <param name="Description">Description for the help.</param>
/// <param name="IsFlag">Whether it takes no value. It then arrives as <c>true</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ServerCommandOption(string Name, string Description, bool IsFlag = false);
