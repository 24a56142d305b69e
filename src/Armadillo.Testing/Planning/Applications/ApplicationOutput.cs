using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Applications;

/// <summary>
/// Chooses which build of an application runs. Its own output has its own dependencies, whereas the copy beside the tests lacks those that
/// a framework of the test project supplies, and has the highest version that any project asks for.
/// </summary>
internal static class ApplicationOutput
{
    /// <summary>Written into the runtime configuration of test projects: the assemblies of the referenced projects.</summary>
    private const string OutputsKey = "Armadillo.Testing.ProjectOutputs";

    /// <summary>Written there, too: the folder of the NuGet packages.</summary>
    private const string PackagesKey = "Armadillo.Testing.Packages";

    private static List<string> Outputs => (AppContext.GetData(OutputsKey) as string ?? "")
        .Split('|', StringSplitOptions.RemoveEmptyEntries).Select(BuiltTree.Current.Locate).ToList();

    /// <summary>Returns the arguments of <c>dotnet</c> that run an assembly.</summary>
    /// <param name="copy">Its path beside the tests.</param>
    public static IReadOnlyList<string> GetArguments(string copy) => GetArguments(copy, Outputs, FindPackages());

    /// <summary>Returns the output directory of an application's own project; null when it is not there.</summary>
    /// <param name="copy">The path of its assembly beside the tests.</param>
    public static string? FindDirectory(string copy) =>
        Path.GetDirectoryName(Outputs.Find(output => Path.GetFileName(output) == Path.GetFileName(copy) && File.Exists(output)));

    /// <param name="copy">Its path beside the tests.</param>
    /// <param name="outputs">The assemblies of all referenced projects, where these have built them.</param>
    /// <param name="packages">The folder of the NuGet packages; null when it is not known.</param>
    internal static IReadOnlyList<string> GetArguments(string copy, IReadOnlyList<string> outputs, string? packages)
    {
        var own = outputs.FirstOrDefault(output => Path.GetFileName(output) == Path.GetFileName(copy));
        if (own is not null && File.Exists(Path.ChangeExtension(own, ".runtimeconfig.json")) && outputs.All(IsSameInBoth))
        {
            return [own];
        }

        // A tool for code coverage has changed the copies, or the tests were built elsewhere.
        return Directory.Exists(packages) ? ["--additionalprobingpath", packages, copy] : [copy];

        bool IsSameInBoth(string output)
        {
            var ofApplication = new FileInfo(Path.Combine(Path.GetDirectoryName(own)!, Path.GetFileName(output)));
            var ofTests = new FileInfo(Path.Combine(Path.GetDirectoryName(copy)!, Path.GetFileName(output)));
            return !ofApplication.Exists || !ofTests.Exists || HaveSameContent(ofApplication, ofTests);
        }
    }

    private static string? FindPackages() => AppContext.GetData(PackagesKey) is string path ? BuiltTree.Current.Locate(path) : null;

    /// <summary>Files that were unpacked from an archive have new times.</summary>
    private static bool HaveSameContent(FileInfo one, FileInfo other) => one.Length == other.Length
        && (one.LastWriteTimeUtc == other.LastWriteTimeUtc
            || File.ReadAllBytes(one.FullName).SequenceEqual(File.ReadAllBytes(other.FullName)));
}
