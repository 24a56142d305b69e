using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>
/// Commands about what the servers of <c>armadillo up</c> contain, for example <c>armadillo db create NAME</c>. The process that runs the servers carries them out.
/// </summary>
/// <param name="name">The word after <c>armadillo</c>.</param>
/// <param name="description">Description for the help.</param>
/// <param name="commands">The commands.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ServerCommandGroup(string name, string description, IReadOnlyList<ServerCommand> commands)
{
    internal string Name => name;

    internal string Description => description;

    internal IReadOnlyList<ServerCommand> Commands => commands;
}
