namespace Armadillo.Testing.MongoDb.Tests;

/// <summary>A test that needs <c>mongod</c>, which Debian does not have.</summary>
public sealed class MongoFactAttribute : FactAttribute
{
    public MongoFactAttribute()
    {
        if (Executable is null && Environment.GetEnvironmentVariable("ARMADILLO_MONGODB__IMAGE") is null)
        {
            Skip = "needs mongod on PATH; test.sh installs it with micromamba";
        }
    }

    public static string? Executable => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Select(directory => Path.Combine(directory, "mongod")).FirstOrDefault(File.Exists);
}
