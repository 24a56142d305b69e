using System.Reflection;
using Armadillo.Testing.Redis;
using Microsoft.Extensions.DependencyInjection;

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
        await redis.ExecuteAsync("SAVE");

        await redis.Instance.KillAsync();
        Assert.Equal(ProcessSignal.Kill, redis.Instance.LastExit!.Signal);
        await redis.Instance.RestartAsync();

        Assert.Equal("armadillo", await redis.ExecuteAsync("GET", "animal"));
        Assert.EndsWith("4321", await redis.ExecuteAsync("CONFIG", "GET", "timeout"), StringComparison.Ordinal);
        var data = redis.Instance.Plan.Allocation.GetServerPath(redis.Instance.Directories.Data);
        Assert.Equal($"dir\n{data}", await redis.ExecuteAsync("CONFIG", "GET", "dir"));
    }

    [Fact]
    public async Task Redis_is_reset_in_place_and_from_a_copy_of_its_data_directory()
    {
        await using var system = new Cache();
        await system.StartAsync();
        var redis = system.GetServer<RedisServer>();
        await redis.ExecuteAsync("SET", "animal", "armadillo");
        await system.CaptureBaselineAsync();

        await redis.ExecuteAsync("MSET", "animal", "pangolin", "plant", "fern");
        await system.ResetAsync();
        Assert.Equal(("armadillo", "1"), (await redis.ExecuteAsync("GET", "animal"), await redis.ExecuteAsync("DBSIZE")));

        await redis.ExecuteAsync("SET", "plant", "fern");
        await redis.ExecuteAsync("REPLICAOF", "127.0.0.1", "1");
        await system.ResetAsync();
        Assert.Equal(("armadillo", "1"), (await redis.ExecuteAsync("GET", "animal"), await redis.ExecuteAsync("DBSIZE")));
        Assert.StartsWith("master", await redis.ExecuteAsync("ROLE"), StringComparison.Ordinal);
    }

    private sealed class Cache() : SystemFixture(new RedisSpec
    {
        Image = "armadillo-tests/redis:7",
        Password = "made-up-password",
        Settings = new Dictionary<string, string> { ["timeout"] = "4321" },
    })
    {
        /// <summary>Wine reaches the engine over TCP, which stands in for the named pipe of Docker Desktop.</summary>
        protected override void ConfigureServices(IServiceCollection services) => services.Configure<ArmadilloOptions>(options =>
            options.Containers.GetType().GetProperty("IsEngineNearby", BindingFlags.Instance | BindingFlags.NonPublic)!
                .SetValue(options.Containers, true));
    }
}
