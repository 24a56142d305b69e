using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Commands;

/// <summary>Finds files of the checkout that the tests were built from.</summary>
internal static class Checkout
{
    public static string Root { get; } = Path.GetFullPath(Path.Combine(GetThisFilePath(), "../../../.."));

    /// <summary>Returns the assembly of a project in <c>tests</c> that was built with the same configuration as the running one.</summary>
    public static string GetTestAssembly(string project)
    {
        var framework = new DirectoryInfo(AppContext.BaseDirectory);
        return Path.Combine(Root, "tests", FindGroup(project), project, "bin", framework.Parent!.Name, framework.Name, $"{project}.dll");
    }

    private static string FindGroup(string project) =>
        ((string[])["scenarios", "apps", "shared", ""]).First(group => Directory.Exists(Path.Combine(Root, "tests", group, project)));

    private static string GetThisFilePath([CallerFilePath] string path = "") => path;
}
