namespace Armadillo.Testing.ArangoDb.Programs;

/// <summary>
/// The files that an arangod needs beside its program, and that it finds itself only with a configuration file. They lie elsewhere in packages,
/// unpacked archives and build trees.
/// </summary>
/// <param name="JavaScriptDirectory">The value of <c>--javascript.startup-directory</c>; null when there is none.</param>
/// <param name="ModuleDirectory">JavaScript of the enterprise edition in a build tree; null when there is none.</param>
/// <param name="IcuDirectory">The directory of <c>icudtl.dat</c> when arangod does not find it by itself, as in a build tree; null otherwise.</param>
internal sealed record ArangodFiles(string? JavaScriptDirectory, string? ModuleDirectory, string? IcuDirectory)
{
    /// <summary>The option that names the JavaScript.</summary>
    public const string StartupDirectory = "javascript.startup-directory";

    private const string ModulesDirectory = "javascript.module-directory";
    private const string IcuFile = "icudtl.dat";
    private const string LegacyIcuFile = "icudtl_legacy.dat";

    /// <summary>Where packages and images have the JavaScript.</summary>
    private const string PackageDirectory = "/usr/share/arangodb3/js";

    /// <summary><c>SOURCE/build/bin/arangod</c>, or with a directory for each preset in between.</summary>
    private const int MaxBuildTreeDepth = 4;

    /// <summary>The directory of <c>icudtl_legacy.dat</c>, which 3.12 needs too, when arangod does not find it; null otherwise.</summary>
    public string? LegacyIcuDirectory { get; init; }

    /// <summary>Finds the files of an arangod. Those of an image are where its package has put them.</summary>
    public static ArangodFiles Find(Arangod arangod)
    {
        if (arangod.Image is not null)
        {
            return new ArangodFiles(PackageDirectory, null, null);
        }

        // The portable emulator is an assembly that dotnet runs.
        var program = arangod.LeadingArguments.FirstOrDefault(File.Exists)
            ?? (Path.GetFileName(arangod.Program) == arangod.Program ? ArangodLocator.FindOnPath(arangod.Program, Environment.GetEnvironmentVariable("PATH")) : null)
            ?? arangod.Program;
        var directory = Path.GetDirectoryName(File.ResolveLinkTarget(program, returnFinalTarget: true)?.FullName ?? Path.GetFullPath(program))!;
        var source = GetParents(directory).Take(MaxBuildTreeDepth).FirstOrDefault(parent => Directory.Exists(Path.Combine(parent, "js", "server")) && Directory.Exists(Path.Combine(parent, "js", "common")));
        var javaScript = GetInstalledDirectories(directory).Where(Directory.Exists).Append(source is null ? null : Path.Combine(source, "js")).FirstOrDefault(path => path is not null);
        var modules = source is null ? null : Path.Combine(source, "enterprise", "js");
        return new ArangodFiles(
            javaScript,
            modules is not null && Directory.Exists(modules) ? modules : null,
            source is null || File.Exists(Path.Combine(directory, IcuFile)) ? null : FindIcuDirectory(source))
        {
            LegacyIcuDirectory = FindLegacyIcuDirectory(source, directory),
        };
    }

    /// <summary>Returns the options with these files in place of those of another arangod.</summary>
    public StartupOptions ReplaceIn(StartupOptions options) => AddTo(options.Without(StartupDirectory).Without(ModulesDirectory));

    /// <summary>Returns the options with the directories of the JavaScript.</summary>
    public StartupOptions AddTo(StartupOptions options)
    {
        options = JavaScriptDirectory is null ? options : options.With(StartupDirectory, JavaScriptDirectory);
        return ModuleDirectory is null ? options : options.With(ModulesDirectory, ModuleDirectory);
    }

    /// <summary>Returns where the JavaScript can be, relative to the directory of the program.</summary>
    private static IEnumerable<string> GetInstalledDirectories(string directory) =>
    [
        Path.Combine(directory, "js"),
        Path.GetFullPath(Path.Combine(directory, "..", "js")),
        Path.GetFullPath(Path.Combine(directory, "..", "share", "arangodb3", "js")),
        Path.GetFullPath(Path.Combine(directory, "..", "usr", "share", "arangodb3", "js")),
    ];

    private static IEnumerable<string> GetParents(string directory)
    {
        for (var parent = Path.GetDirectoryName(directory); parent is not null; parent = Path.GetDirectoryName(parent))
        {
            yield return parent;
        }
    }

    private static string? FindLegacyIcuDirectory(string? source, string executableDirectory)
    {
        if (source is null || File.Exists(Path.Combine(executableDirectory, LegacyIcuFile)))
        {
            return null;
        }

        var directory = Path.Combine(source, "3rdParty", "icu-legacy");
        return File.Exists(Path.Combine(directory, LegacyIcuFile)) ? directory : null;
    }

    private static string? FindIcuDirectory(string source)
    {
        var v8 = Path.Combine(source, "3rdParty", "V8");
        return Directory.Exists(v8)
            ? Directory.EnumerateDirectories(v8).Select(version => Path.Combine(version, "third_party", "icu", "common")).FirstOrDefault(directory => File.Exists(Path.Combine(directory, IcuFile)))
            : null;
    }
}
