namespace Armadillo.Testing.FailurePoints;

/// <summary>The assembly that .NET runs in an application before <c>Main</c>, and that this assembly carries as a resource.</summary>
internal static class StartupHookFile
{
    private const string Name = "armadillo-startup-hook.dll";

    /// <summary>Writes it into the directory of an instance, unless an earlier launch has done so.</summary>
    /// <returns>Its path.</returns>
    public static string Unpack(string directory)
    {
        var path = Path.Combine(directory, Name);
        using var content = typeof(StartupHookFile).Assembly.GetManifestResourceStream(Name)!;
        if (!File.Exists(path) || new FileInfo(path).Length != content.Length)
        {
            using var file = File.Create(path);
            content.CopyTo(file);
        }

        return path;
    }
}
