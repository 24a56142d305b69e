using System.Text;
using Armadillo.Testing.Containers.Images;
using Armadillo.Testing.Events;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>What the configuration of the docker command says about images.</summary>
[Collection(nameof(ChangedEnvironment))]
public sealed class DockerConfigurationTests : ContainerTest
{
    private readonly string? _configuration = Environment.GetEnvironmentVariable("DOCKER_CONFIG");

    [Fact]
    [Needs("container-engine")]
    public async Task An_image_is_pulled_by_tag_or_digest_with_the_credentials_of_docker_login()
    {
        await using var services = CreateServicesWithPull();
        var starter = services.GetRequiredService<ITopologyStarter>();
        await using var registry = await starter.StartAsync(Registry.Spec);
        var address = registry.Instances[0].Address;
        var digest = await Registry.PushAsync(RedisImage, $"{address}/team/redis", "7");
        try
        {
            WriteCredentials(address, "wrong");
            var refused = await Assert.ThrowsAsync<TopologyStartException>(() => starter.StartAsync(Shell("true") with { Container = new($"{address}/team/redis:7") }));
            Assert.Contains(" cannot pull the image ", refused.Message, StringComparison.Ordinal);
            Assert.Contains($"docker login {address}", refused.Message, StringComparison.Ordinal);

            WriteCredentials(address, Registry.Password);
            await using (var byTag = await starter.StartAsync(new ServerSpec { Container = new($"{address}/team/redis:7", port: 6379) }))
            {
                Assert.Equal("+PONG", await AskRedisAsync(byTag.Instances[0].Address, "PING"));
                Assert.Contains(byTag.Events.Events.OfType<Note>(), note => note.Text == $"image {address}/team/redis:7: pull");
            }

            await using var byDigest = await starter.StartAsync(new ServerSpec { Container = new(digest, port: 6379) });
            Assert.Equal("+PONG", await AskRedisAsync(byDigest.Instances[0].Address, "PING"));

            var unknown = await Assert.ThrowsAsync<TopologyStartException>(() => starter.StartAsync(Shell("true") with { Container = new($"{address}/team/redis:8") }));
            Assert.Contains($" cannot pull the image '{address}/team/redis:8': ", unknown.Message, StringComparison.Ordinal);
        }
        finally
        {
            Environment.SetEnvironmentVariable("DOCKER_CONFIG", _configuration);
        }
    }

    [Fact]
    public async Task Credentials_are_read_from_a_credential_helper()
    {
        var path = Environment.GetEnvironmentVariable("PATH");
        var helper = Path.Combine(Root, "docker-credential-armadillo");
        await File.WriteAllTextAsync(helper, "#!/bin/sh\nread -r registry || :\n[ \"$1 $registry\" = 'get example.test' ] && echo '{ \"Username\": \"user\", \"Secret\": \"scales\" }'\n");
        File.SetUnixFileMode(helper, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await File.WriteAllTextAsync(Path.Combine(Root, "config.json"), """{ "credHelpers": { "example.test": "armadillo" }, "auths": {} }""");
        try
        {
            Environment.SetEnvironmentVariable("DOCKER_CONFIG", Root);
            Environment.SetEnvironmentVariable("PATH", $"{Root}:{path}");

            var found = await RegistryCredentials.FindAsync("example.test", Assert.Fail, CancellationToken.None);
            var none = await RegistryCredentials.FindAsync("other.test", Assert.Fail, CancellationToken.None);

            Assert.Equal(("user", "scales", null), (found.Username, found.Password, none.Username));
        }
        finally
        {
            Environment.SetEnvironmentVariable("DOCKER_CONFIG", _configuration);
            Environment.SetEnvironmentVariable("PATH", path);
        }
    }

    [Fact]
    public async Task Credentials_are_read_from_DOCKER_AUTH_CONFIG()
    {
        var login = Convert.ToBase64String(Encoding.UTF8.GetBytes("user:scales"));
        Environment.SetEnvironmentVariable("DOCKER_AUTH_CONFIG", $$"""{ "auths": { "variable.test": { "auth": "{{login}}" } } }""");
        try
        {
            var found = await RegistryCredentials.FindAsync("variable.test", Assert.Fail, CancellationToken.None);

            Assert.Equal(("user", "scales"), (found.Username, found.Password));
        }
        finally
        {
            Environment.SetEnvironmentVariable("DOCKER_AUTH_CONFIG", null);
        }
    }

    /// <summary>The plugin is a stand-in for that of Docker: it removes the mount, and has the classic builder do the rest.</summary>
    [Fact]
    [Needs("container-engine")]
    public async Task A_Dockerfile_that_needs_BuildKit_is_built_by_the_plugin_of_the_docker_command()
    {
        var plugin = Path.Combine(Directory.CreateDirectory(Path.Combine(Root, "cli-plugins")).FullName, "docker-buildx");
        await File.WriteAllTextAsync(plugin, """
            #!/bin/sh
            [ "$1" = docker-cli-plugin-metadata ] && { echo '{"SchemaVersion":"0.1.0","Vendor":"test","Version":"1"}'; exit; }
            [ "$2" = version ] && exit
            shift 2
            while [ $# -gt 1 ]; do
              case $1 in --tag) tag=$2; shift ;; --file) file=$2; shift ;; --build-arg) argument=$2; shift ;; --progress) shift ;; esac
              shift
            done
            sed 's/--mount=[^ ]* //' "$file" | DOCKER_CONFIG=/none DOCKER_BUILDKIT=0 timeout 60 docker build --tag "$tag" --build-arg "$argument" --file - "$1"

            """.ReplaceLineEndings("\n"));
        File.SetUnixFileMode(plugin, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var context = Directory.CreateDirectory(Path.Combine(Root, "context")).FullName;
        await File.WriteAllTextAsync(Path.Combine(context, "Dockerfile"), $"FROM {RedisImage}\nARG WORD\nENV WORD=$WORD\nRUN --mount=type=cache,target=/cache touch /built\n");
        Environment.SetEnvironmentVariable("DOCKER_CONFIG", Root);
        try
        {
            var build = new ImageBuild(context) { Arguments = new Dictionary<string, string> { ["WORD"] = "scales" } };

            await using var topology = await Starter.StartAsync(Shell("ls /built && echo $WORD; exec sleep 1000") with { Container = new($"armadillo-tests/buildkit-{Guid.NewGuid():N}") { Build = build } });

            await topology.WaitAsync(Condition.LogLine("^scales$"), topology.Instances[0], TimeSpan.FromSeconds(30));
        }
        finally
        {
            Environment.SetEnvironmentVariable("DOCKER_CONFIG", _configuration);
        }
    }

    private ServiceProvider CreateServicesWithPull() => new ServiceCollection().AddArmadillo(options => options.RootDirectory = Root).BuildServiceProvider();

    /// <summary>What <c>docker login</c> writes.</summary>
    private void WriteCredentials(string registry, string password)
    {
        var pair = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{Registry.User}:{password}"));
        File.WriteAllText(Path.Combine(Root, "config.json"), $$"""{ "auths": { "{{registry}}": { "auth": "{{pair}}" } } }""");
        Environment.SetEnvironmentVariable("DOCKER_CONFIG", Root);
    }
}
