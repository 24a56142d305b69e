using Armadillo.Testing.Redis.Protocol;
using Armadillo.Testing.Tests.Baselines;
using StackExchange.Redis;

namespace Armadillo.Testing.Redis.Tests;

public sealed class RedisSpecTests
{
    private const string Password = "top \"hidden\" \\ {data} #=@/ü";

    public static TheoryData<string, string> Addresses => new()
    {
        { "rediss://:hidden@localhost:1", "TLS" },
        { "localhost:1,password=hidden,ssl=True", "TLS" },
        { "redis://:hidden@localhost:1/3", "names a database" },
        { "localhost:1,password=hidden,defaultDatabase=3", "names a database" },
        { "redis://user:1/hidden@localhost:1", "percent-encoded" },
        { "localhost:1,localhost:2,password=hidden", "one host" },
        { "redis://:hidden%2Ctoo@localhost:1", "comma" },
    };

    [Fact]
    public async Task The_password_and_the_settings_apply_and_are_part_of_the_baseline()
    {
        await using var tests = await Series.StartAsync<RedisFixture>(() => new Configured());
        var server = tests.Fixture.Server;

        await tests.RunAsync(() => server.ExecuteAsync("CONFIG", "SET", "maxmemory-policy", "noeviction"));

        await using var client = await ConnectionMultiplexer.ConnectAsync($"{tests.Fixture.ConnectionString},allowAdmin=true");
        Assert.Equal(Password, (await client.GetServers()[0].ConfigGetAsync("requirepass"))[0].Value);
        Assert.Equal("maxmemory-policy\nallkeys-lru", await server.ExecuteAsync("CONFIG", "GET", "maxmemory-policy"));
        Assert.Equal("save\n600 1000", await server.ExecuteAsync("CONFIG", "GET", "save"));
        Assert.Equal("appendonly\nyes", await server.ExecuteAsync("CONFIG", "GET", "appendonly"));
        Assert.True(File.Exists(Path.Combine(server.Instance.Directories.Data, "redis.log")));
        Assert.Contains("reader", await server.ExecuteAsync("ACL", "USERS"), StringComparison.Ordinal);
        var settings = await File.ReadAllTextAsync(Path.Combine(server.Instance.Directories.Root, "settings.conf"));
        Assert.DoesNotContain("hidden", $"{server.Instance.Plan.CommandLine} {settings} {Configured.Wanted}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_needs_the_random_password_by_default()
    {
        await using var run = await KitTopology.StartAsync(new RedisSpec());
        using var stranger = await RedisConnection.OpenAsync(new RedisAddress(run.Instance.Endpoint!, null, null), default);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => stranger.ExecuteAsync(new Command("DBSIZE"), default));

        Assert.Contains("NOAUTH", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($":{run.Instance.Access["password"]}@", run.Instance.Access["url"], StringComparison.Ordinal);
        Assert.DoesNotContain(run.Instance.Access["password"], run.Instance.Plan.Arguments);
    }

    [Fact]
    public async Task A_spec_with_rules_for_the_default_user_gets_no_random_password()
    {
        await using var run = await KitTopology.StartAsync(
            new RedisSpec { Settings = new Dictionary<string, string> { ["user"] = "default on nopass ~* &* +@all" } });

        Assert.Equal("PONG", await run.Get<RedisServer>().ExecuteAsync("PING"));
    }

    [Fact]
    public async Task An_included_file_applies_but_cannot_choose_the_port_the_directory_or_the_log()
    {
        var developer = Directory.CreateTempSubdirectory("armadillo-redis-").FullName;
        try
        {
            await File.WriteAllTextAsync($"{developer}/redis.conf", $"""
                port 0
                daemonize yes
                dir "{developer}"
                loglevel warning
                requirepass production
                include {developer}/*.inc
                """);
            await File.WriteAllTextAsync($"{developer}/more.inc", $"""
                LOGFILE {developer}/redis.log
                pidfile {developer}/redis.pid
                dir {developer}/missing
                maxmemory-policy allkeys-lru
                """);

            await using var run = await KitTopology.StartAsync(new RedisSpec { Arguments = ["--include", $"{developer}/redis.conf"] });
            await run.Get<RedisServer>().ExecuteAsync("SAVE");

            Assert.Equal("maxmemory-policy\nallkeys-lru", await run.Get<RedisServer>().ExecuteAsync("CONFIG", "GET", "maxmemory-policy"));
            Assert.Equal(["more.inc", "redis.conf"], Directory.GetFileSystemEntries(developer).Select(Path.GetFileName).Order());
        }
        finally
        {
            Directory.Delete(developer, recursive: true);
        }
    }

    [Fact]
    [NeedsNoServer]
    public void What_cannot_work_is_refused_by_name()
    {
        AssertRefused(new() { Password = "hidden", Arguments = ["--requirepass", "other"] }, "different passwords");
        AssertRefused(new() { Password = "hidden,ssl=true" }, "comma");
        AssertRefused(new() { Password = "hidden", Authentication = false }, "needs Authentication");
        AssertRefused(new() { Settings = new Dictionary<string, string> { ["Port"] = "1" } }, "'port' is set by this library");
        AssertRefused(new() { Settings = new Dictionary<string, string> { ["hz"] = "10\nport 1" } }, "more than one line");

        var existing = new RedisSpec { ExistingServer = "redis://:hidden@localhost:1" };
        AssertRefused(existing with { Password = "other" }, "another password");
        AssertRefused(existing with { ReplicaOf = "primary" }, "ReplicaOf cannot apply");
        AssertRefused(existing with { Arguments = ["--hz", "10"] }, "Arguments cannot apply");
        AssertRefused(existing with { Settings = new Dictionary<string, string> { ["hz"] = "10" } }, "'hz' cannot apply");
    }

    [Theory]
    [MemberData(nameof(Addresses))]
    [NeedsNoServer]
    public void An_address_that_cannot_be_used_is_refused_without_repeating_it(string address, string cause) =>
        AssertRefused(new() { ExistingServer = address }, cause);

    private static void AssertRefused(RedisSpec spec, string cause)
    {
        var message = Assert.Throws<SpecException>(spec.ToTopologySpec).Message;
        Assert.Contains(cause, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", message, StringComparison.Ordinal);
    }

    private sealed class Configured : RedisFixture
    {
        public static RedisSpec Wanted { get; } = new()
        {
            Password = Password,
            Settings = new Dictionary<string, string>
            {
                ["maxmemory-policy"] = "allkeys-lru",
                ["save"] = "600 1000",
                ["appendonly"] = "yes",
                ["loglevel"] = "warning",
                ["logfile"] = "redis.log",
                ["user"] = "reader on >also-hidden ~* +get",
            },
        };

        protected override RedisSpec Configure(RedisSpec spec) => Wanted;
    }
}
