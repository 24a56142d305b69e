namespace Armadillo.Testing.Containers.Tests;

/// <summary>A test that needs a container engine, and MySQL's programs to build an image from.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class MySqlImageFactAttribute : ContainerFactAttribute
{
    public MySqlImageFactAttribute() => Skip ??= File.Exists($"{ServerDirectory}/mysqld")
        ? null!
        : "needs MYSQL_SERVER_DIRECTORY, the directory of mysqld; test.sh installs it with micromamba";

    public static string? ServerDirectory => Environment.GetEnvironmentVariable("MYSQL_SERVER_DIRECTORY");
}
