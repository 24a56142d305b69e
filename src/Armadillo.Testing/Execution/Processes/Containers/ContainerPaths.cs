using System.Text.RegularExpressions;

namespace Armadillo.Testing;

/// <summary>
/// Maps paths of the host to those that a container has for the same files. They differ where the host's paths are not valid on Linux.
/// </summary>
internal sealed class ContainerPaths
{
    /// <summary>In a text, a path ends where a shell, a list or a connection string would end it.</summary>
    private const string PathInText = """(?![\w-]|\.\w)(?:[\\/][^\\/\s"'<>|:*?;,]+)*""";

    /// <summary>A root in the middle of another path is a part of that path, for example of a copy that keeps its directories.</summary>
    private const string NotInsidePath = """(?<![\\/][^\\/\s"'<>|:*?;,=]+)""";

    private readonly (string Host, string Container)[] _roots;

    /// <summary>Creates the mapping.</summary>
    /// <param name="topologyDirectory">The directory of the topology. It keeps its name, at the top of the container.</param>
    /// <param name="mountedPaths">Paths that the spec mounts under the same path. They go below <c>/host</c>.</param>
    internal ContainerPaths(string topologyDirectory, IEnumerable<string> mountedPaths) => _roots =
    [
        .. mountedPaths.Select(path => (Host: path.TrimEnd('\\', '/'), Container: $"/host/{string.Join('/', Split(path))}"))
            .Prepend((Host: topologyDirectory, Container: $"/{Split(topologyDirectory)[^1]}"))
            .OrderByDescending(root => root.Host.Length),
    ];

    private ContainerPaths() => _roots = [];

    /// <summary>The container has the paths of the host.</summary>
    internal static ContainerPaths Same { get; } = new();

    /// <summary>Whether the container has paths of its own.</summary>
    internal bool AreSeparate => _roots.Length > 0;

    /// <summary>Returns the container's path for a path of the host. One that the container does not see stays as it is.</summary>
    internal string Map(string path)
    {
        foreach (var (host, container) in _roots)
        {
            if (path.StartsWith(host, StringComparison.Ordinal) && path[host.Length..] is ("" or ['\\' or '/', ..]) and var rest)
            {
                return container + rest.Replace('\\', '/');
            }
        }

        return path;
    }

    /// <summary>Replaces the paths in an argument, a variable or the content of a file.</summary>
    internal string MapText(string text) => !AreSeparate ? text : Regex.Replace(
        text,
        $"{NotInsidePath}(?:{string.Join('|', _roots.Select(root => Regex.Escape(root.Host)))}){PathInText}",
        path => Map(path.Value),
        RegexOptions.CultureInvariant);

    /// <summary>Returns the mount with the container's path as its target.</summary>
    internal ContainerMount Map(ContainerMount mount) => mount with { Target = Map(mount.Target) };

    private static string[] Split(string path) => path.Split(['\\', '/', ':'], StringSplitOptions.RemoveEmptyEntries);
}
