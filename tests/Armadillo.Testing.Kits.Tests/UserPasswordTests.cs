using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;

namespace Armadillo.Testing.Kits.Tests;

/// <summary>A password that the test author gives is on no command line, and in no directory that is kept.</summary>
[Needs("rabbitmq-server", "redis-server")]
public sealed class UserPasswordTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-passwords-").FullName;
    private ServiceProvider _services = null!;

    private ITopologyStarter Starter => _services.GetRequiredService<ITopologyStarter>();

    public Task InitializeAsync()
    {
        _services = new ServiceCollection()
            .AddArmadillo(options => (options.RootDirectory, options.Retention) = (_root, Retention.Keep)).BuildServiceProvider();
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _services.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Theory]
    [InlineData("top \"secret\" \\ {data} ü")]
    [InlineData("")]
    public async Task Redis_gets_it_from_a_file_also_after_a_restart(string password)
    {
        await using var topology = await Starter.StartAsync(new RedisSpec { Arguments = ["--REQUIREPASS", password] });
        var redis = topology.Instances[0];
        await redis.RestartAsync();
        await using (var client = await ConnectionMultiplexer.ConnectAsync($"{redis.Access["connectionString"]},allowAdmin=true"))
        {
            Assert.Equal(password, (await client.GetServers()[0].ConfigGetAsync("requirepass"))[0].Value);
        }

        await topology.StopAsync();

        Assert.Equal(password.Length > 0, redis.Access.ContainsKey("password"));
        Assert.DoesNotContain("secret\"", string.Join(' ', redis.Plan.Arguments), StringComparison.Ordinal);
        Assert.True(Directory.Exists(redis.Directories.Log));
        Assert.Empty(FindFiles("requirepass"));
    }

    [Fact]
    public async Task RabbitMQ_has_it_in_no_file()
    {
        var spec = new RabbitMqSpec { Settings = ["default_pass = top-secret"] }.ToTopologySpec() with { Seeds = [] };
        await using var topology = await Starter.StartAsync(spec.ReplaceInstance("rabbitmq", server => server with
        {
            // The files are the same, and the server takes seconds to start.
            Program = "sleep",
            Arguments = static _ => ["1000"],
            Readiness = Condition.Launched,
        }));

        Assert.NotEmpty(FindFiles("loopback_users"));
        Assert.Empty(FindFiles("top-secret"));
    }

    /// <summary>Leaves out the files by which the library locks the directory.</summary>
    private List<string> FindFiles(string text) =>
    [
        .. Directory.EnumerateFiles(_root, "*", new EnumerationOptions { RecurseSubdirectories = true })
            .Where(path => File.ReadAllText(path).Contains(text, StringComparison.Ordinal)),
    ];
}
