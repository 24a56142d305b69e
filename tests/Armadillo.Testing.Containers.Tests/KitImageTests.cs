using System.Diagnostics;
using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests;
using Microsoft.Extensions.DependencyInjection;
using MongoDB.Bson;
using MongoDB.Driver;
using MySqlConnector;
using RabbitMQ.Client;
using StackExchange.Redis;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>The small kits with an image in place of the installed programs. A remote engine gives the servers a network of their own.</summary>
public sealed class KitImageTests : ContainerTest
{
    private const string CopyRedis = """
        cp -L "$(command -v redis-server)" /bin/sleep root/usr/bin/
        for file in $(ldd root/usr/bin/redis-server | grep -o '/[^ ]*'); do
          directory=root$(realpath "$(dirname "$file")")
          mkdir -p "$directory" && cp -L "$file" "$directory/"
        done

        """;

    /// <summary>Modules that only register their names, where the official images have theirs, and an empty file that is none.</summary>
    private const string AddModules = """
        cp -L /bin/sh root/usr/bin/
        cat > module.c <<'END'
        int RedisModule_OnLoad(void **context) {
          void (*setAttributes)(void *, const char *, int, int);
          ((int (*)(const char *, void *))context[0])("RedisModule_SetModuleAttribs", &setAttributes);
          setAttributes(context, NAME, 1, 1);
          return 0;
        }
        END
        for module in usr/local/lib/redis/modules/official usr/lib/valkey/bundled opt/redis-stack/lib/rejson; do
          mkdir -p "root/${module%/*}"
          cc -shared -fPIC -DNAME="\"${module##*/}\"" -o "root/$module.so" module.c
        done
        touch root/usr/local/lib/redis/modules/empty.so
        """;

    public enum Engine
    {
        /// <summary>The engine of this machine.</summary>
        Local,

        /// <summary>As on Windows: an engine behind a port, with separate paths.</summary>
        Remote,
    }

    [Fact]
    [Needs("container-engine")]
    public Task A_test_has_a_Redis_database_in_the_fallback_image_which_reads_its_password_from_the_file() => UseAsync<TestRedis>(
        new RedisSpec { FallbackImage = RedisImage, Executable = "/nowhere/redis-server", Arguments = ["--requirepass", "secret"] },
        async database =>
        {
            await using var connection = await ConnectionMultiplexer.ConnectAsync(database.ConnectionString);
            await connection.GetDatabase().StringSetAsync("key", "value");

            Assert.Equal("value", await database.ExecuteAsync("GET", "key"));
        });

    [Fact]
    [Needs("container-engine")]
    public Task Parallel_classes_get_a_container_each() => PooledClasses.CheckAsync<PooledRedis, RedisSpec>();

    [Fact]
    [Needs("container-engine")]
    public async Task Redis_loads_the_modules_of_its_image_but_none_twice()
    {
        const string Image = "armadillo-tests/redis-modules:7";
        await ImportedImage.CreateAsync(Image, CopyRedis + AddModules, ["ENV PATH=/usr/bin"]);
        var settings = new Dictionary<string, string> { ["loadmodule"] = "/usr/lib/valkey/bundled.so an-argument" };

        await UseAsync<TestRedis>(new RedisSpec { Image = Image, Password = "secret", Settings = settings }, async database =>
        {
            var modules = (await database.ExecuteAsync("MODULE", "LIST"))!.Split('\n');
            Assert.Equal(["bundled", "official", "rejson"], modules.Where((_, i) => i > 0 && modules[i - 1] == "name").Order());
            Assert.Contains("an-argument", modules);
        });
    }

    [Fact]
    [Needs("container-engine")]
    public async Task An_image_of_Redis_needs_no_shell_and_may_have_a_user_of_its_own()
    {
        const string Image = "armadillo-tests/redis-only:7";
        await ImportedImage.CreateAsync(Image, CopyRedis, ["ENV PATH=/usr/bin", "USER 65534"]);

        await UseAsync<TestRedis>(new RedisSpec { Image = Image }, async redis => Assert.Equal("PONG", await redis.ExecuteAsync("PING")));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_Redis_replica_in_a_container_has_the_keys_of_its_primary()
    {
        await using var system = new ReplicatedCache();
        await system.StartAsync();
        var replica = system.GetServer<RedisServer>("replica");

        await system.GetServer<RedisServer>("primary").ExecuteAsync("SET", "key", "value");
        await replica.WaitForCatchUpAsync();

        Assert.Equal("value", await replica.ExecuteAsync("GET", "key"));
    }

    [Theory]
    [InlineData(Engine.Local)]
    [MatrixData(Engine.Remote)]
    [Needs("container-engine")]
    public async Task A_test_has_a_virtual_host_of_RabbitMQ_in_a_container(Engine engine)
    {
        const string Image = "armadillo-tests/rabbitmq:3";
        await DebianImage.CreateAsync(Image, "/usr/bin/erl", "/usr/lib/erlang /usr/lib/rabbitmq", "/usr/lib/rabbitmq/bin");

        var definitions = Path.Combine(Directory.CreateDirectory(Root).FullName, "definitions.json");
        await File.WriteAllTextAsync(definitions, """{ "vhosts": [{ "name": "shop" }] }""");

        await UseAsync<TestVirtualHost>(new RabbitMqSpec { Image = Image, DefinitionsFile = definitions }, engine, async virtualHost =>
        {
            await using var connection = await new ConnectionFactory { Uri = new Uri(virtualHost.ConnectionString) }.CreateConnectionAsync();
            await using var channel = await connection.CreateChannelAsync(new CreateChannelOptions(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true));
            await channel.QueueDeclareAsync("orders", durable: true, exclusive: false);
            await channel.BasicPublishAsync("", "orders", Encoding.UTF8.GetBytes("one"));

            Assert.Equal(1, (await virtualHost.GetQueueLengthsAsync())["orders"]);
        });
    }

    [Theory]
    [InlineData(Engine.Local)]
    [MatrixData(Engine.Remote)]
    [Needs("container-engine")]
    public async Task A_test_has_a_MariaDB_database_in_a_container_whose_installation_stays_as_it_is(Engine engine)
    {
        const string Image = "armadillo-tests/mariadb:10";
        const string Programs = "/usr/sbin/mariadbd /usr/bin/mariadb-install-db /usr/bin/my_print_defaults /usr/bin/resolveip "
            + "/usr/bin/mariadb /usr/bin/mariadb-dump";

        // The installer goes on when it cannot change an owner, so this chown ends it.
        const string GuardInstallation = """
            mkdir -p root/opt/guard root/usr/lib/mysql/plugin/auth_pam_tool_dir
            cat > root/opt/guard/chown <<'END'
            #!/bin/sh
            case "$2" in /usr/*) echo "The owner of $2 was changed." >&2; kill $PPID; exit 1 ;; esac
            exec /usr/bin/chown "$@"
            END
            chmod +x root/opt/guard/chown
            """;
        await DebianImage.CreateAsync(Image, Programs, "/usr/share/mysql /usr/lib/mysql/plugin", "/opt/guard", GuardInstallation);
        var folder = Directory.CreateDirectory(Path.Combine(Root, "migrations")).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "1.sql"), "CREATE TABLE t (id int)");
        await File.WriteAllTextAsync(Path.Combine(folder, "2.sql"), "INSERT INTO t VALUES (42)");
        var spec = new MariaDbSpec { Image = Image, Migrations = SqlMigration.FromDirectory(folder) };

        await UseAsync<TestMariaDb>(spec, engine, async database =>
        {
            await using var connection = new MySqlConnection(database.ConnectionString);
            await connection.OpenAsync();
            await using var command = new MySqlCommand("SELECT id FROM t", connection);

            Assert.Equal(42, await command.ExecuteScalarAsync());
        });
    }

    [Fact]
    [Needs("container-engine", "mysql")]
    [MatrixOnly(nameof(A_test_has_a_MariaDB_database_in_a_container_whose_installation_stays_as_it_is))]
    public async Task A_test_has_a_MySQL_database_with_time_zones_in_a_container()
    {
        const string Image = "armadillo-tests/mysql:9";
        var bin = Path.GetDirectoryName(Prerequisites.MySqlServer)!;
        var programs = $"{bin}/mysqld {bin}/mysql {bin}/mysqldump {bin}/mysql_tzinfo_to_sql";
        await DebianImage.CreateAsync(Image, programs, $"{Path.GetDirectoryName(bin)}/share/mysql /usr/share/zoneinfo/Asia/Tokyo", bin);
        var migration = SqlMigration.FromSql("CREATE TABLE t AS SELECT hour(convert_tz('2020-01-01', '+00:00', 'Asia/Tokyo')) AS h");
        var spec = new MariaDbSpec { Image = Image, Password = "top secret", Migrations = [migration] };

        // MariaDB covers the remote engine for this kit.
        await UseAsync<TestMariaDb>(spec, Engine.Local, async database =>
        {
            await using var connection = new MySqlConnection(database.ConnectionString);
            await connection.OpenAsync();
            await using var command = new MySqlCommand("SELECT h FROM t", connection);

            Assert.Equal(9, await command.ExecuteScalarAsync());
        });
    }

    [Theory]
    [InlineData(Engine.Local)]
    [MatrixData(Engine.Remote)]
    [Needs("container-engine", "mongod")]
    public async Task A_test_has_a_MongoDB_database_in_a_container_on_a_kernel_that_needs_restartable_sequences(Engine engine)
    {
        const string Image = "armadillo-tests/mongo:8";
        var executable = Resolve("mongod");

        // Refuses what the server refuses on such a kernel.
        var wrapper = $"""
            mkdir -p root/opt/kernel
            cat > root/opt/kernel/mongod <<'END'
            #!/bin/sh
            case "$GLIBC_TUNABLES" in *rseq=0*) echo "MongoDB cannot start"; exit 1 ;; esac
            exec {executable} "$@"
            END
            chmod +x root/opt/kernel/mongod
            """;
        await DebianImage.CreateAsync(
            Image, executable, "/usr/share/zoneinfo/Asia/Tokyo", "/opt/kernel", wrapper, "ENV GLIBC_TUNABLES=glibc.pthread.rseq=0");

        await UseAsync<TestMongoDb>(CreateMongoDbSpec(Image, engine), engine, async database =>
        {
            var orders = new MongoClient(database.ConnectionString).GetDatabase(database.Name).GetCollection<BsonDocument>("orders");
            await orders.InsertOneAsync([]);

            Assert.Equal(1, await orders.CountDocumentsAsync("{}"));
        });
    }

    [Theory]
    [InlineData(Engine.Local)]
    [InlineData(Engine.Remote)]
    [MatrixOnly("LoadTests.A_dump_is_restored_into_the_main_database")]
    [Needs("container-engine", "mongod", "mongodump", "mongorestore", "mongosh", "node")]
    public async Task MongoDB_migrations_use_the_tools_of_the_image(Engine engine)
    {
        const string Image = "armadillo-tests/mongo-tools:8";
        const string AddTools = """
            for tool in mongod mongorestore node mongosh; do ln -s "$(realpath "$(command -v $tool)")" root/usr/bin/; done
            mv root/usr/bin/mongosh.js root/usr/bin/mongosh
            """;
        var programs = string.Join(' ', Resolve("mongod"), Resolve("mongorestore"), Resolve("node"));
        var modules = $"{Resolve("mongosh").Split("/node_modules/")[0]}/node_modules";
        await DebianImage.CreateAsync(Image, programs, $"{modules} /usr/share/zoneinfo/Asia/Tokyo", script: AddTools);
        var seed = Directory.CreateDirectory(Path.Combine(Root, "seed", "parts")).Parent!.FullName;
        await File.WriteAllTextAsync(Path.Combine(seed, "init.js"), "load('parts/more.js');");
        await File.WriteAllTextAsync(Path.Combine(seed, "parts", "more.js"), "db.orders.insertOne({});");
        await UseAsync<TestMongoDb>(new MongoDbSpec { Database = "dumped" }, Engine.Local, async database =>
        {
            await GetOrders(database).InsertOneAsync([]);
            using var dump = Process.Start(Resolve("mongodump"), [database.ConnectionString, "--quiet", $"--archive={Root}/shop.archive"]);
            await dump.WaitForExitAsync();
        });
        MongoMigration[] migrations = [MongoMigration.FromFile($"{Root}/shop.archive"), MongoMigration.FromFile($"{seed}/init.js")];

        await UseAsync<TestMongoDb>(
            CreateMongoDbSpec(Image, engine) with { Migrations = migrations, ApplicationUser = "app" },
            engine,
            async database => Assert.Equal(2, await GetOrders(database).CountDocumentsAsync("{}")));

        static IMongoCollection<BsonDocument> GetOrders(TestMongoDb database) =>
            new MongoClient(database.ConnectionString).GetDatabase(database.Name).GetCollection<BsonDocument>("orders");
    }

    /// <summary>With separate paths, only a numbered user gets a private key file. On Windows, the kit copies the key.</summary>
    private static MongoDbSpec CreateMongoDbSpec(string image, Engine engine) => new()
    {
        Image = image,
        Adjust = topology => engine == Engine.Local
            ? topology
            : topology.ReplaceInstances(member => member with { Container = member.Container! with { User = "65534:65534" } }),
    };

    private static string Resolve(string executable) =>
        File.ResolveLinkTarget(Prerequisites.GetPath(executable), returnFinalTarget: true)?.FullName ?? Prerequisites.GetPath(executable);

    /// <summary>Starts the server with each engine, which is affordable for Redis.</summary>
    private async Task UseAsync<TResource>(ITopologySpec spec, Func<TResource, Task> testAsync)
    {
        await UseAsync(spec, Engine.Local, testAsync);
        await UseAsync(spec, Engine.Remote, testAsync);
    }

    /// <summary>Starts the server, and gives the test what a test class gets in its constructor.</summary>
    private async Task UseAsync<TResource>(ITopologySpec spec, Engine engine, Func<TResource, Task> testAsync)
    {
        using var port = EnginePort.Open();
        var isRemote = engine == Engine.Remote;
        var collection = new ServiceCollection().AddArmadillo(options =>
        {
            options.RootDirectory = Root;
            options.Containers.Pull = ImagePullPolicy.Never;
            options.Containers.Engine = isRemote ? $"tcp://127.0.0.1:{port.Port}" : Environment.GetEnvironmentVariable("DOCKER_HOST");
            options.Containers.HasSeparatePaths = isRemote;
        });
        spec.AddServices(collection);
        await using var services = collection.BuildServiceProvider();
        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(spec);
        services.GetRequiredService<TopologyAccessor>().Set(topology);
        var factory = services.GetServices<ITestResourceFactory>().Single(factory => factory.Type == typeof(TResource));
        var resource = await factory.CreateAsync(test: null!, CancellationToken.None);

        await testAsync((TResource)resource);

        await factory.ReleaseAsync(resource, TestOutcome.Passed);
    }

    private sealed class ReplicatedCache() : SystemFixture(
        new RedisSpec { Name = "primary", Image = RedisImage, Arguments = ["--requirepass", "secret"] },
        new RedisSpec { Name = "replica", Image = RedisImage, ReplicaOf = "primary" });

    private sealed class PooledRedis : RedisFixture
    {
        protected override RedisSpec Configure(RedisSpec spec) => spec with { Image = RedisImage };

        protected override void ConfigureServices(IServiceCollection services) =>
            PooledClasses.UsePool(services.Configure<ArmadilloOptions>(options => options.Containers.Pull = ImagePullPolicy.Never), 2);
    }
}
