namespace Armadillo.Benchmarks.Suites;

/// <summary>The fixture that docs/servers/applications.md describes.</summary>
public sealed class ShopHost() : WebFixture<Program>(
    new MariaDbSpec { Name = "Shop", Executable = $"{Environment.GetEnvironmentVariable("MYSQL_SERVER_DIRECTORY")}/mysqld" })
{
    /// <summary>The adapter resets the server after each test.</summary>
    public Func<Task> CleanAsync { get; } = static () => Task.CompletedTask;
}
