using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Kits.Tests;

/// <summary>One checked-in configuration serves machines with and without an installed server.</summary>
public sealed class ServerChoiceTests
{
    private const string NoEngine = "unix:///nowhere/engine.sock";

    [Theory]
    [InlineData(typeof(PostgresSpec), "postgres", "PostgreSQL")]
    [InlineData(typeof(MariaDbSpec), "mariadb", "MariaDB")]
    [InlineData(typeof(RedisSpec), "redis", "Redis")]
    [InlineData(typeof(RabbitMqSpec), "rabbitmq", "RabbitMQ")]
    [Needs("postgres", "mariadbd", "redis-server", "rabbitmq-server")]
    public void The_fallback_image_runs_only_if_the_installed_version_does_not_fit(Type type, string image, string product)
    {
        var installed = Choose(type, image);
        var version = installed.ServerDescription![$"the installed {product} ".Length..];
        var other = Choose(type, $"{image}:99");

        Assert.Matches(@"^\d+(\.\d+)*$", version);
        Assert.All([installed, Choose(type, $"{image}:{version}-alpine")], topology => Assert.Null(topology.Instances[0].Container));
        Assert.Equal($"{image}:99", other.Instances[0].Container?.Image);
        Assert.Equal($"the image {image}:99 (the installed {product} has version {version})", other.ServerDescription);
    }

    [Theory]
    [InlineData(typeof(PostgresSpec), "pgvector/pgvector:0.8.0-pg99")]
    [InlineData(typeof(SingleServerSpec), "arangodb:99.1")]
    [InlineData(typeof(MongoDb.MongoDbSpec), "mongo:99")]
    public void An_image_of_a_version_that_nobody_has_always_runs(Type type, string image) =>
        Assert.Equal(image, Choose(type, image).Instances[0].Container?.Image);

    [Fact]
    public void A_version_of_PostgreSQL_runs_from_its_image_unless_it_is_installed()
    {
        var topology = new PostgresSpec { Version = 16 }.ToTopologySpec();

        var isInstalled = topology.Instances[0].Container is null;
        Assert.Equal(isInstalled ? "PostgreSQL 16" : "the image postgres:16 (PostgreSQL 16 is not installed)", topology.ServerDescription);
    }

    [Fact]
    [Needs("mariadbd")]
    public void MariaDB_does_not_stand_in_for_MySQL()
    {
        var spec = new MariaDbSpec { FallbackImage = "mysql", Executable = InstalledProgram.Find("mariadbd", "mariadb-server") };

        Assert.Equal("mysql", spec.ToTopologySpec().Instances[0].Container?.Image);
    }

    [Fact]
    public async Task Without_the_server_and_without_an_engine_the_message_explains_both()
    {
        var spec = new RedisSpec { FallbackImage = "redis:7", Executable = "/nowhere/redis-server" };
        await using var services = RemoveEngine(new ServiceCollection().AddArmadillo()).BuildServiceProvider();

        var exception = await Assert.ThrowsAsync<SpecException>(() => services.GetRequiredService<ITopologyStarter>().StartAsync(spec));

        Assert.Contains(NoEngine, exception.Message, StringComparison.Ordinal);
        Assert.Contains("Redis:FallbackImage is needed, because Redis is not installed", exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Image=postgres:15", "ProgramDirectory=/pg", "ProgramDirectory")]
    [InlineData("Image=postgres:15", "Version=17", "Version")]
    [InlineData("Version=17;ProgramDirectory=/pg", "Image=postgres:15", "Image")]
    [InlineData("Version=17;FallbackImage=postgres:17", "Executable=/pg/postgres", "Executable Version")]
    [InlineData("ExistingServer=postgres://db", "Image=postgres:15", "Image")]
    [InlineData("Image=postgres:15", "FallbackImage=postgres:17", "FallbackImage")]
    [InlineData("ExistingServer=postgres://db", "ProgramDirectory=/clients", "ExistingServer ProgramDirectory")]
    [InlineData("Database=shop", "Image=postgres:15;Version=17", "Image Version")]
    public void A_later_source_removes_the_competing_choices_of_an_earlier_one(string earlier, string later, string remaining)
    {
        var spec = Configure<PostgresSpec>("Postgres", earlier, later);

        string[] choices = ["Executable", "ExistingServer", "FallbackImage", "Image", "ProgramDirectory", "Version"];
        Assert.Equal(remaining.Split(' '), choices.Where(name => typeof(PostgresSpec).GetProperty(name)!.GetValue(spec) is not null));
    }

    [Theory]
    [InlineData("/bin/sh", null)]
    [InlineData("valkey-server", "redis:7")]
    [InlineData("/only/in/the/image", "redis:7")]
    public void An_executable_replaces_an_image_only_if_it_is_a_file_of_this_machine(string executable, string? image) =>
        Assert.Equal(image, Configure<RedisSpec>("Redis", "Image=redis:7", $"Executable={executable}").Image);

    [Fact]
    public void A_kit_without_existing_servers_says_so() => Assert.Contains(
        "no setting for an existing server",
        Assert.ThrowsAny<Exception>(() => Configure<MongoDb.MongoDbSpec>("MongoDb", "ExistingServer=mongodb://localhost:1")).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_later_arangod_also_replaces_that_of_a_subsection() =>
        Assert.True(Configure<ClusterSpec>("ArangoDb", "Cluster:Arangod=docker:arangodb", "Arangod=emulator").Arangod!.IsEmulator);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_executable_of_the_code_is_run_inside_a_configured_image(bool isInitialSpec)
    {
        var spec = new RedisSpec { Executable = "/bin/sh" };
        await using var fixture = isInitialSpec ? new ConfiguredImage(null) { InitialSpec = spec } : new ConfiguredImage(spec.Executable);

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => fixture.StartAsync());

        Assert.Contains(NoEngine, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_image_of_the_code_replaces_a_configured_version()
    {
        await using var fixture = new ConfiguredVersion { InitialSpec = new PostgresSpec { Image = "postgres:16" } };

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => fixture.StartAsync());

        Assert.Contains(NoEngine, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("initdb")]
    [InlineData("pg_ctl")]
    [Needs("postgres")]
    public async Task A_required_tool_is_found_where_its_kit_finds_it(string tool) =>
        Assert.Null(await new RequiresToolAttribute(tool).FindSkipReasonAsync(new RequirementContext([], []), CancellationToken.None));

    private static TopologySpec Choose(Type type, string image)
    {
        var spec = (ITopologySpec)Activator.CreateInstance(type)!;
        type.GetProperty("FallbackImage")!.SetValue(spec, image);
        return spec.ToTopologySpec();
    }

    private static TSpec Configure<TSpec>(string section, params string[] sources)
        where TSpec : ITopologySpec, new()
    {
        var services = new ServiceCollection().AddArmadillo();
        TSpec.AddConfigurationSections(services);
        Array.ForEach(sources, source => AddSource(services, section, source));
        using var provider = services.BuildServiceProvider();
        return provider.GetConfiguredSpec<TSpec>();
    }

    private static void AddSource(IServiceCollection services, string section, string settings)
    {
        var values = settings.Split(';').Select(setting => setting.Split('='))
            .ToDictionary(parts => $"{section}:{parts[0]}", string? (parts) => parts[1]);
        services.AddArmadilloConfiguration(new ConfigurationBuilder().AddInMemoryCollection(values).Build(), "a source");
    }

    private static IServiceCollection RemoveEngine(IServiceCollection services) =>
        services.PostConfigure<ArmadilloOptions>(options => options.Containers.Engine = NoEngine);

    private sealed class ConfiguredVersion : TopologyFixture<PostgresSpec>
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            AddSource(RemoveEngine(services), "Postgres", "Version=17");
    }

    private sealed class ConfiguredImage(string? executable) : TopologyFixture<RedisSpec>
    {
        protected override RedisSpec Configure(RedisSpec spec) => executable is null ? spec : spec with { Executable = executable };

        protected override void ConfigureServices(IServiceCollection services) =>
            AddSource(RemoveEngine(services), "Redis", "Image=redis:7");
    }
}
