namespace Armadillo.Testing.Kits.Tests;

/// <summary>A test that needs MySQL, whose programs cannot be on PATH beside those of MariaDB.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class MySqlFactAttribute : FactAttribute
{
    public MySqlFactAttribute() => Skip = File.Exists(Executable)
        ? null
        : "needs MYSQL_SERVER_DIRECTORY, the directory of mysqld; test.sh installs it with micromamba";

    public static string Executable => $"{Environment.GetEnvironmentVariable("MYSQL_SERVER_DIRECTORY")}/mysqld";
}
