using System.ComponentModel;

namespace Armadillo.Testing.Records;

/// <summary>A command that opens the usual client of a server on one database.</summary>
/// <param name="executable">The client, for example <c>psql</c>.</param>
/// <param name="arguments">Its arguments, without the password.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ConnectCommand(string executable, IReadOnlyList<string> arguments)
{
    /// <summary>The password, and the environment variable from which the client reads it. Default: none.</summary>
    /// <remarks>The password is never printed. The command reads it from a private file.</remarks>
    public (string Variable, string? Value)? Password { get; init; }

    internal string Executable => executable;

    internal IReadOnlyList<string> Arguments => arguments;
}
