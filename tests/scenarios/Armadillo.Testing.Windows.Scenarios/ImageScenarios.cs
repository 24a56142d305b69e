using Armadillo.Testing.Redis;

namespace Armadillo.Testing.Windows.Scenarios;

/// <summary>Redis stands for all kits. Npgsql cannot log in under Wine 8, which lacks the key derivation of SCRAM.</summary>
public sealed class ImageScenarios
{
    [Fact]
    public async Task Redis_finds_its_files_under_Linux_paths_and_keeps_its_data_after_a_kill()
    {
        await using var system = new Cache();
        await system.StartAsync();
        var redis = system.GetServer<RedisServer>();
        await redis.ExecuteAsync("SET", "animal", "armadillo");

        await redis.Instance.KillAsync();
        Assert.Equal(ProcessSignal.Kill, redis.Instance.LastExit!.Signal);
        await redis.Instance.RestartAsync();

        Assert.Equal("armadillo", await redis.ExecuteAsync("GET", "animal"));
        Assert.EndsWith("4321", await redis.ExecuteAsync("CONFIG", "GET", "timeout"), StringComparison.Ordinal);
        var data = redis.Instance.Plan.Allocation.GetServerPath(redis.Instance.Directories.Data);
        Assert.Equal($"dir\n{data}", await redis.ExecuteAsync("CONFIG", "GET", "dir"));
    }

    private sealed class Cache() : SystemFixture(new RedisSpec
    {
        Image = "armadillo-tests/redis:7",
        Password = "made-up-password",
        Settings = new Dictionary<string, string> { ["timeout"] = "4321" },
    });
}
