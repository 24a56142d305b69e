using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Launch;
using Microsoft.Extensions.DependencyInjection;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>A server takes its initialized data directory from the cache.</summary>
public sealed class InitialDataTests() : TestsInDirectory("initial-data-")
{
    private const string Accounts = "SELECT group_concat(user, '@', host ORDER BY user, host) FROM mysql.user";

    private static async Task AssertThatAStopOfTheInstanceInterruptsAWaitingStatementAsync(Instance server)
    {
        var address = $"{server.Access["connectionString"]};Pooling=false";
        await using var holder = new MySqlConnection(address);
        await holder.OpenAsync();
        await using var take = new MySqlCommand("SELECT GET_LOCK('leader', 0)", holder);
        await take.ExecuteScalarAsync();
        var waiting = MariaDbQuery.RunAsync(address, "SELECT GET_LOCK('leader', 600)");
        const string Waiters = "SELECT count(*) FROM information_schema.processlist WHERE state = 'User lock'";
        while (!waiting.IsCompleted && await MariaDbQuery.RunAsync(address, Waiters) == "0")
        {
            await Task.Yield();
        }

        await server.StopAsync();

        await Assert.ThrowsAsync<MySqlException>(() => waiting);
    }

    private static readonly string _key = new('a', 32);

    private string Cache => Path.Combine(Root, "cache");

    [Fact]
    [Slow]
    [Needs("mysql")]
    public async Task A_cached_MySQL_has_its_own_identity_keys_and_password_and_only_its_end_closes_idle_connections()
    {
        var spec = new MariaDbSpec { Executable = Prerequisites.MySqlServer, CacheDirectory = Cache, LoadTimeZones = false };

        await using var first = await KitTopology.StartAsync(spec with { User = "first" });
        await using var second = await KitTopology.StartAsync(spec with
        {
            Password = "another",
            Adjust = topology => topology with
            {
                Instances = [.. topology.Instances.Select(server => server with { Stop = server.Stop with { MayKillAtEnd = false } })],
            },
        });

        Assert.Equal((true, false), (HasInitialized(first), HasInitialized(second)));
        Assert.NotEqual(await QueryAsync(first, "SELECT @@server_uuid"), await QueryAsync(second, "SELECT @@server_uuid"));
        Assert.DoesNotContain("first", await QueryAsync(second, Accounts), StringComparison.Ordinal);
        Assert.Equal(ListFiles(first), ListFiles(second));
        Assert.All(["ca.pem", "server-key.pem", "private_key.pem"], name => Assert.NotEqual(Read(first, name), Read(second, name)));

        await using var idle = new MySqlConnection($"{second.Instance.Access["connectionString"]};Pooling=false");
        await idle.OpenAsync();
        await second.Topology.StopAsync();
        var forced = $"Forcing close of thread {idle.ServerThread} ";
        Assert.DoesNotContain(second.Instance.Log.Tail(1000), line => line.Text.Contains(forced, StringComparison.Ordinal));

        await AssertThatAStopOfTheInstanceInterruptsAWaitingStatementAsync(first.Instance);

        static bool HasInitialized(KitTopology server) =>
            server.Instance.Log.Tail(1000).Any(line => line.Text.Contains("Server Initialization", StringComparison.Ordinal));

        static string Read(KitTopology server, string name) => File.ReadAllText(Path.Combine(server.Instance.Directories.Data, name));

        static IEnumerable<string?> ListFiles(KitTopology server) =>
            Directory.GetFileSystemEntries(server.Instance.Directories.Data).Select(Path.GetFileName).Order();
    }

    [Fact]
    [Slow]
    public async Task MariaDB_takes_the_cached_directory_unless_Adjust_has_changed_its_command_line()
    {
        // The directory of a database shows where the data comes from.
        const string IsCached = "SELECT count(*) FROM information_schema.schemata WHERE schema_name = 'cached'";
        var spec = new MariaDbSpec { CacheDirectory = Cache, LoadTimeZones = false };
        await (await KitTopology.StartAsync(spec)).DisposeAsync();
        var entry = Assert.Single(Directory.GetDirectories(Cache));
        var marked = Path.Combine(Root, "marked");
        Directory.Move(Path.Combine(entry, "data"), marked);
        Directory.Delete(entry, recursive: true);
        Directory.CreateDirectory(Path.Combine(marked, "cached"));
        await new InitialDataCache(Cache).AddAsync(Path.GetFileName(entry), marked, CancellationToken.None);

        await using var cached = await KitTopology.StartAsync(spec with { Arguments = ["--sql-mode=ANSI"] });
        await using var adjusted = await KitTopology.StartAsync(spec with
        {
            Adjust = topology => topology with
            {
                Instances = [.. topology.Instances.Select(server => server with { Arguments = plan => [.. server.Arguments(plan), "-a"] })],
            },
        });

        Assert.Equal(("1", "0"), (await QueryAsync(cached, IsCached), await QueryAsync(adjusted, IsCached)));
        Assert.Equal(await QueryAsync(adjusted, Accounts), await QueryAsync(cached, Accounts));
    }

    [Fact]
    [Slow]
    public async Task MariaDB_is_installed_and_starts_in_a_long_path_with_a_space()
    {
        var directory = Directory.CreateDirectory(Path.Combine(Root, $"ci {new string('w', 100)}")).FullName;
        await using var services = new ServiceCollection().AddArmadillo(options => options.RootDirectory = directory)
            .BuildServiceProvider();
        var spec = new MariaDbSpec { CacheDirectory = Cache, LoadTimeZones = false };

        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(spec);

        var data = await MariaDbQuery.RunAsync(topology.Instances[0].Access["connectionString"], "SELECT @@datadir");
        Assert.StartsWith(directory, data, StringComparison.Ordinal);
    }

    [Theory]
    [NeedsNoServer]
    [InlineData("changed")]
    [InlineData("shortened")]
    [InlineData("file lost")]
    [InlineData("directory lost")]
    public async Task A_damaged_entry_is_removed(string damage)
    {
        var cache = new InitialDataCache(Cache);
        var source = Directory.CreateDirectory(Path.Combine(Root, "source"));
        source.CreateSubdirectory("empty");
        await File.WriteAllTextAsync(Path.Combine(source.FullName, "ibdata1"), "");
        await File.WriteAllTextAsync(Path.Combine(source.FullName, "mysql.ibd"), "pages\0");
        await cache.AddAsync(_key, source.FullName, CancellationToken.None);
        Assert.NotNull(await cache.TryRestoreAsync(_key, source.CreateSubdirectory("intact").FullName, CancellationToken.None));
        var file = Path.Combine(Cache, _key, "data", "mysql.ibd");
        Action change = damage switch
        {
            "changed" => () => File.WriteAllText(file, "Pages\0"),
            "shortened" => () => File.WriteAllText(file, "pages"),
            "file lost" => () => File.Delete(file),
            _ => () => Directory.Delete(Path.Combine(Cache, _key, "data", "empty")),
        };

        change();

        Assert.Null(await cache.TryRestoreAsync(_key, source.CreateSubdirectory("damaged").FullName, CancellationToken.None));
        Assert.Empty(Directory.GetDirectories(Cache));
    }

    [Fact]
    [NeedsNoServer]
    public async Task An_entry_of_commit_0392891b_is_used()
    {
        var data = Directory.CreateDirectory(Path.Combine(Cache, _key, "data", "mysql")).Parent!.FullName;
        await File.WriteAllTextAsync(Path.Combine(data, "ibdata1"), "pages");
        await File.WriteAllTextAsync(Path.Combine(Cache, _key, "checksums"), "ibdata1 5 a2200359\nmysql directory");
        var target = Directory.CreateDirectory(Path.Combine(Root, "target")).FullName;

        Assert.NotNull(await new InitialDataCache(Cache).TryRestoreAsync(_key, target, CancellationToken.None));
    }

    [Theory]
    [NeedsNoServer]
    [InlineData("--lower-case-table-names=1")]
    [InlineData("--innodb_page_size=8k")]
    public void An_option_of_the_initialization_has_its_own_entry(string option) => Assert.All(
        [Product.MariaDb, Product.MySql],
        product => Assert.NotEqual(InitialData.FindKey(product, ["server"], []), InitialData.FindKey(product, ["server"], [option])));

    [Theory]
    [NeedsNoServer]
    [InlineData("--init-file=/schema.sql", false)]
    [InlineData("--innodb-undo-directory={temp}", false)]
    [InlineData("--early-plugin-load=keyring_file.so", false)]
    [InlineData("--log-bin", false)]
    [InlineData("--log_bin_trust_function_creators=1", true)]
    [InlineData("--default-time-zone=Europe/Zurich", true)]
    public void MySQL_is_cached_only_if_its_options_reach_nothing_else(string option, bool isCached) =>
        Assert.Equal(isCached, InitialData.FindKey(Product.MySql, ["server"], [option]) is not null);

    [Theory]
    [NeedsNoServer]
    [InlineData("mariadbd  Ver 11.4.5-MariaDB-ubu2404 for debian-linux-gnu on x86_64", 1)]
    [InlineData("mariadbd  Ver 10.11.4-MariaDB-1~deb12u1 for debian-linux-gnu on x86_64", 0)]
    [InlineData("mariadbd  Ver 11.8.3-MariaDB for Linux on x86_64", 0)]
    public void Only_versions_whose_image_sets_another_collation_get_that_option(string version, int count) =>
        Assert.Equal(count, ServerCommandLine.GetCollationOptions(version).Length);

    [Fact]
    [NeedsNoServer]
    public void A_replaced_executable_is_another_server_and_a_script_may_start_any()
    {
        var path = Path.Combine(Root, "mysqld");
        File.WriteAllText(path, "old");
        var old = InitialData.IdentifyProgram(path, mayBeScript: false);

        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch);
        Assert.NotEqual(old, InitialData.IdentifyProgram(path, mayBeScript: false));

        File.WriteAllText(path, "#!/bin/sh");
        Assert.Null(InitialData.FindKey(Product.MySql, [InitialData.IdentifyProgram(path, mayBeScript: false)], []));
    }

    private static Task<string?> QueryAsync(KitTopology server, string sql) =>
        MariaDbQuery.RunAsync(server.Instance.Access["connectionString"], sql);
}
