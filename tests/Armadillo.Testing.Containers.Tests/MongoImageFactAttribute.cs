namespace Armadillo.Testing.Containers.Tests;

/// <summary>A test that needs a container engine, and <c>mongod</c> to build an image from.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class MongoImageFactAttribute : ContainerFactAttribute
{
    public MongoImageFactAttribute() => Skip ??= Executable is null ? "needs mongod on PATH; test.sh installs it with micromamba" : null!;

    /// <summary>Not a link to it, because it finds its libraries beside itself.</summary>
    public static string? Executable => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Select(directory => Path.Combine(directory, "mongod")).Where(File.Exists)
        .Select(path => File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path).FirstOrDefault();
}
