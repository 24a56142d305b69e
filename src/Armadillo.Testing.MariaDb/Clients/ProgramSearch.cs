using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Connections;

namespace Armadillo.Testing.MariaDb.Clients;

/// <summary>Finds the server's executable on this machine, and the programs that belong to it.</summary>
internal static class ProgramSearch
{
    /// <summary>Where packages and archives have the other programs, seen from the directory of the server.</summary>
    private static readonly string[] _neighbors = [".", "../bin", "../scripts"];

    /// <exception cref="SpecException">It is not installed.</exception>
    public static string FindServer(string executable) => TryFind(executable) ?? throw new SpecException(
        "MariaDb", [$"Executable '{executable}' was not found. Give the path of mariadbd or mysqld, or a name that is on PATH."]);

    /// <summary>Returns a program beside the server's executable, or else an installed one.</summary>
    public static string? FindBeside(string? executable, string name)
    {
        string[] paths = executable is not null && TryFind(executable) is { } server ? [server, ResolveLinks(server)] : [];
        return paths.SelectMany(path => _neighbors.Select(neighbor => Path.GetFullPath($"{neighbor}/{name}", Path.GetDirectoryName(path)!)))
            .FirstOrDefault(File.Exists) ?? TryFind(name);
    }

    /// <summary>One product's dump tool silently leaves out what only the other has, so the programs must be those of the server.</summary>
    /// <exception cref="SpecException">It is not installed.</exception>
    public static string FindClient(Product product, string? executable, string name)
    {
        var path = FindBeside(executable, name);

        // MariaDB's packages have links with the names of MySQL's programs.
        var isLink = product.IsMySql && path is not null
            && Path.GetFileName(ResolveLinks(path)).StartsWith("mariadb", StringComparison.Ordinal);
        return path is not null && !isLink ? path : throw new SpecException(
            "MariaDb",
            [
                $"The server is {product.Name}, but {product.Name}'s client program '{name}' is not installed"
                    + $"{(isLink ? $": {path} belongs to MariaDB" : "")}. Install the package {product.ClientPackage}, "
                    + "or set Executable to a file in the directory of the client programs.",
            ]);
    }

    private static string ResolveLinks(string path) => File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;

    private static string? TryFind(string program) => InstalledProgram.TryFind(program) is { } path ? Path.GetFullPath(path) : null;
}
