using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>Starts every kind of server with the installed command, and connects to it as the command says.</summary>
[Collection(nameof(Installation))]
public sealed class InstalledToolTests(Installation installation) : IAsyncLifetime
{
    private readonly Shell _shell = installation.CreateShell($"up-{Guid.NewGuid():N}"[..11]);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _shell.RunAsync(installation.ToolPath, "stop");

    [Fact]
    public async Task It_starts_a_cluster_on_the_emulator()
    {
        var output = await UpAsync("cluster", "--server", "emulator");

        Assert.Matches("coordinator-1 +http://127.0.0.1:", output);
        Assert.Matches("dbserver-1 +healthy", await _shell.CheckAsync(installation.ToolPath, "health"));
    }

    [Fact]
    [Needs("postgres")]
    public async Task It_starts_PostgreSQL_with_migrations()
    {
        await File.WriteAllTextAsync(Path.Combine(_shell.Directory, "schema.sql"), "CREATE TABLE orders AS SELECT 'tea' AS product");

        var output = await UpAsync("postgres", "--migrations", "schema.sql");

        Assert.Equal("tea\n", await _shell.CheckAsync("psql", GetValue(output, "url"), "-XAtc", "SELECT product FROM orders"));
    }

    [Theory]
    [InlineData("redis", @"connectionString 127\.0\.0\.1:\d+,defaultDatabase=0")]
    [InlineData("mariadb", @"connectionString Server=127\.0\.0\.1;Port=\d+;User ID=root;Database=app")]
    [InlineData("rabbitmq", @"connectionString amqp://guest:[0-9a-f]{32}@127\.0\.0\.1:\d+/%2F")]
    [Needs("redis-server", "mariadbd", "rabbitmq-server")]
    public async Task It_starts_the_server_of_every_other_kit_and_says_how_to_connect(string kit, string expected)
    {
        var output = await UpAsync(kit);

        Assert.Matches(expected, output);
        Assert.Matches($"{kit} +healthy", await _shell.CheckAsync(installation.ToolPath, "health"));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task It_starts_a_compose_file()
    {
        await File.WriteAllTextAsync(Path.Combine(_shell.Directory, "compose.yaml"), """
            services:
              cache:
                image: armadillo-tests/redis:7
                ports: ["6379"]
            """);

        await UpAsync("compose.yaml");

        Assert.Matches("cache +healthy", await _shell.CheckAsync(installation.ToolPath, "health"));
    }

    private static string GetValue(string output, string name) =>
        output.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .First(words => words.FirstOrDefault() == name)[^1];

    private Task<string> UpAsync(params string[] arguments) => _shell.CheckAsync(installation.ToolPath, ["up", .. arguments, "--detach"]);
}
