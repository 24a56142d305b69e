using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>A command about what a running server contains.</summary>
/// <param name="name">The word after that of the <see cref="ServerCommandGroup"/>.</param>
/// <param name="description">Description for the help.</param>
/// <param name="arguments">Names of the arguments with their descriptions. One named <c>file</c> is a path, which arrives in full.</param>
/// <param name="runAsync">Gets the service container, which has the kit's <see cref="KitServers{TServer}"/>, and the arguments. Returns what to print.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ServerCommand(
    string name, string description, IReadOnlyList<KeyValuePair<string, string>> arguments, Func<IServiceProvider, IReadOnlyList<string>, CancellationToken, Task<string>> runAsync)
{
    /// <summary>The options. Their values follow those of the arguments, and are empty when they are not given. Default: none.</summary>
    public IReadOnlyList<ServerCommandOption> Options { get; init; } = [];

    internal string Name => name;

    internal string Description => description;

    internal IReadOnlyList<KeyValuePair<string, string>> Arguments => arguments;

    internal Task<string> RunAsync(IServiceProvider services, IReadOnlyList<string> values, CancellationToken cancellationToken) => runAsync(services, values, cancellationToken);
}
