namespace Armadillo.Testing.MongoDb.Tests;

/// <summary>A test that needs <c>mongod</c>, which Debian does not have.</summary>
public sealed class MongoFactAttribute : FactAttribute
{
    public MongoFactAttribute() => Skip = Executable is null ? "needs mongod on PATH; test.sh installs it with micromamba" : null;

    public static string? Executable => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Select(directory => Path.Combine(directory, "mongod")).FirstOrDefault(File.Exists);
}
