namespace Armadillo.Testing.Containers.Tests.Compose;

/// <summary>What single keys of a service mean.</summary>
public sealed class ComposeKeyTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("compose-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("ports: ['8080:80', '8081:80', '127.0.0.1:8080:80']", "80=80@8080, 8081:80=80@8081")]
    [InlineData("ports: ['9000-9002:90-92']", "90=90@9000, 91=91@9001, 92=92@9002")]
    [InlineData("ports: ['53:53/udp', '53:53']", "53=53@53, 53/udp=53@53")]
    [InlineData("ports: [':8080:80', ':81']", "80=80@8080, 81=81@")]
    [InlineData("ports: [80, '::1:8080:81', '[::1]::82', '8000-8010:83']", "80=80@, 81=81@8080, 82=82@, 83=83@")]
    [InlineData("ports: [{ target: 80, published: 8080, host_ip: 127.0.0.1, protocol: tcp, mode: host }]", "80=80@8080")]
    public void Ports(string key, string expected)
    {
        var service = ReadService(key, static spec => spec with { KeepPorts = true });

        Assert.Equal(expected, string.Join(", ", service.Ports.Select(port => FormattableString.Invariant($"{port.Name}={service.Container!.Ports[port.Name]}@{port.Number}"))));
    }

    [Theory]
    [InlineData("mem_limit: 512MiB", 512L << 20)]
    [InlineData("mem_limit: 1 GB", 1L << 30)]
    [InlineData("mem_limit: 1.5g", 3L << 29)]
    [InlineData("mem_limit: 64000000", 64000000L)]
    public void Amounts_of_memory(string key, long expected) => Assert.Equal(expected, ReadService(key).Container!.MemoryBytes);

    [Theory]
    [InlineData("command:", "")]
    [InlineData("command: sh -c \"echo 'a b' && c\"", "sh|-c|echo 'a b' && c")]
    [InlineData("command: run --title=\"a b\" x\\ y", "run|--title=a b|x y")]
    [InlineData("command: [run, '${NOTHING:-a b}']", "run|a b")]
    public void Commands(string key, string expected) => Assert.Equal(expected, string.Join('|', ReadService(key).Arguments(null!)));

    [Theory]
    [InlineData("privileged: true", "--privileged=true")]
    [InlineData("read_only: true", "--read-only=true")]
    [InlineData("hostname: broker", "--hostname broker")]
    [InlineData("sysctls: [net.core.somaxconn=1024]", "--sysctl net.core.somaxconn=1024")]
    [InlineData("extra_hosts: ['db=10.0.0.7', 'me:::1']", "--add-host db:10.0.0.7 --add-host me:::1")]
    [InlineData("ulimits: { memlock: -1, nofile: { soft: 5, hard: 6 } }", "--ulimit memlock=-1:-1 --ulimit nofile=5:6")]
    [InlineData("cpu_rt_runtime: 400ms", "--cpu-rt-runtime 400000")]
    [InlineData("cpu_rt_period: 11000", "--cpu-rt-period 11000")]
    [InlineData("devices: [/dev/fuse]", "--device /dev/fuse:/dev/fuse:rwm")]
    [InlineData("gpus: all", "--gpus all")]
    public void Settings_of_the_engine(string key, string expected) => Assert.Equal(expected, string.Join(' ', ReadService(key).Container!.Settings!.CommandLineOptions));

    [Theory]
    [InlineData("build: https://github.com/x/y.git#main", "https://github.com/x/y.git#main")]
    [InlineData("build: { context: 'git@github.com:x/y.git' }", "git@github.com:x/y.git")]
    [InlineData("build: ~/shop", "HOME/shop")]
    public void Contexts_of_builds(string key, string expected) =>
        Assert.Equal(expected.Replace("HOME", Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), StringComparison.Ordinal), ReadService(key).Container!.Build!.Directory);

    [Fact]
    public void Volumes()
    {
        var container = ReadService("""
            volumes: ["~/x:/x", "./none:/none:ro,z", "data:/data", "disk:/disk", /cache, { type: tmpfs, target: /fast, tmpfs: { size: 64m } }, { type: bind, source: ./new, target: /new, bind: { selinux: Z } }]
            """).Container!;

        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        Assert.Equal(
            [$"{home}/x:/x:", $"{_directory}/none:/none:z,ro", "data:/data:", $"{_directory}/disk:/disk:", "web-cache:/cache:", $"{_directory}/new:/new:Z"],
            container.Mounts.Select(mount => $"{mount.Source}:{mount.Target}:{string.Join(',', mount.GetOptions())}"));
        Assert.Equal(["/fast:size=67108864"], container.InMemoryDirectories);
        Assert.False(Directory.Exists(Path.Combine(_directory, "none")));
    }

    [Fact]
    public void Replicas_are_instances_that_share_a_name()
    {
        var topology = Read("web: { image: shop, scale: 2 }\n  none: { image: shop, deploy: { replicas: 0 } }\n  client: { image: shop, depends_on: [web, none], links: ['web:shop'] }");

        Assert.Equal(["web", "web-2", "client"], topology.Instances.Select(instance => instance.Name));
        Assert.Equal([["shop"], ["shop", "web"], []], topology.Instances.Select(instance => instance.Container!.Aliases));
        Assert.Equal(["web"], topology.Instances[2].DependsOn.Select(dependency => dependency.Name));
    }

    [Theory]
    [InlineData("network_mode: 'service:store'")]
    [InlineData("network_mode: 'container:shop-store'")]
    [InlineData("ipc: 'service:store'")]
    [InlineData("pid: 'container:shop-store'")]
    [InlineData("volumes_from: ['store:ro']")]
    [InlineData("volumes_from: ['container:shop-store:ro']")]
    public void A_service_starts_after_those_with_which_it_shares_something(string key)
    {
        var topology = Read($"web: {{ image: shop, {key} }}\n  store: {{ image: redis, container_name: shop-store }}");

        Assert.Equal("store", Assert.Single(topology.Instances[0].DependsOn).Name);
    }

    [Fact]
    public void An_external_link_can_lead_to_a_container_of_the_same_file() =>
        Assert.Equal(
            ["shop-store", "cache"],
            Read("web: { image: shop, external_links: ['shop-store:cache'] }\n  store: { image: redis, container_name: shop-store }")
                .Instances[1].Container!.Aliases);

    [Fact]
    public void Only_an_enabled_service_needs_its_file_of_variables()
    {
        const string Services = "db: { image: postgres }\n  tools: { image: tools, env_file: missing.env, profiles: [debug] }";

        Assert.Equal("db", Assert.Single(Read(Services).Instances).Name);
        var failure = Assert.Throws<SpecException>(() => Read(Services, static spec => spec with { Profiles = ["debug"] }));
        Assert.Contains("missing.env", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_profile_without_a_name_is_enabled_when_no_other_is()
    {
        const string Services = "postgres: { image: postgres, profiles: ['', postgres] }\n  mysql: { image: mysql, profiles: [mysql] }";

        Assert.Equal("postgres", Assert.Single(Read(Services).Instances).Name);
        Assert.Equal("mysql", Assert.Single(Read(Services, static spec => spec with { Profiles = ["mysql"] }).Instances).Name);
    }

    [Fact]
    public void A_service_of_a_provider_can_be_left_out()
    {
        const string Services = "web: { image: shop, depends_on: [store] }\n  store: { provider: { type: cloud } }";

        var problem = Assert.Single(Assert.Throws<SpecException>(() => Read(Services)).Problems);
        Assert.Contains("'provider' of service 'store' is not supported", problem, StringComparison.Ordinal);
        Assert.Empty(Assert.Single(Read(Services, static spec => spec with { IgnoredKeys = ["provider"] }).Instances).DependsOn);
    }

    [Fact]
    public void A_job_that_others_wait_for_has_time()
    {
        const string Services = "job: { image: a }\n  w: { image: b, depends_on: { job: { condition: service_completed_successfully } } }";
        var job = Read(Services).Instances[0];

        Assert.Equal((true, TimeSpan.FromMinutes(10)), (job.RunsToCompletion, job.StartTimeout));
    }

    [Fact]
    public void A_health_check_without_a_test_is_that_of_the_image()
    {
        var topology = Read("store: { image: redis }\n  web: { image: shop, healthcheck: { interval: 2s }, depends_on: { store: { condition: service_healthy } } }");

        Assert.All(topology.Instances, instance => Assert.Equal("the health check of the image succeeds", instance.Readiness.Description));
        Assert.Equal(TimeSpan.FromSeconds(2), topology.Instances[1].Health!.Interval);
    }

    [Theory]
    [InlineData("environment: { A: '${B' }", "the variable '${B' has no closing brace. Write $$ for a dollar sign.")]
    [InlineData("environment: { A: '${1B}' }", "'${1B}' is not a variable such as ${NAME} or ${NAME:-default}. Write $$ for a dollar sign.")]
    [InlineData("ports: 80:80", "ports must be a list.")]
    [InlineData("volumes: [nowhere:/x]", "service 'web' uses the volume 'nowhere', which the file does not define. Add it to volumes at the top level, or write ./nowhere for a directory.")]
    [InlineData("networks: [nowhere]", "service 'web' uses the network 'nowhere', which networks at the top level do not define.")]
    [InlineData("user: 0", "user must be a text; write it in quotes: \"0\".")]
    [InlineData(
        "volumes: [{ type: volume, source: data, target: /x, volume: { subpath: a } }]",
        "'subpath' of a volume of service 'web' is not supported. If the tests do not need it, add it to ComposeSpec.IgnoredKeys.")]
    [InlineData("post_start: [{ user: root }]", "an item of post_start needs a command.")]
    [InlineData(
        "networks: { plain: { ipv6_address: 'fd00::7' } }",
        "service 'web' has an address of its own, for which the network 'plain' needs a subnet.")]
    [InlineData("cpus: 0,5", "'0,5' is not a number such as 0.5.")]
    [InlineData("env_file: none.env", "there is no file 'DIRECTORY/none.env'.")]
    [InlineData("command: [a", "this is not YAML: a bracket or brace is not closed.")]
    public void Errors(string key, string expected)
    {
        var failure = Assert.Throws<SpecException>(() => ReadService(key));

        Assert.Equal(expected.Replace("DIRECTORY", _directory, StringComparison.Ordinal), Assert.Single(failure.Problems).Split(": ", 2)[1]);
        Assert.Matches(@"compose\.yaml:\d+: ", failure.Problems[0]);
    }

    private InstanceSpec ReadService(string key, Func<ComposeSpec, ComposeSpec>? adjust = null) => Assert.Single(Read($"web:\n    image: shop\n    {key.Trim()}", adjust).Instances);

    private TopologySpec Read(string services, Func<ComposeSpec, ComposeSpec>? adjust = null)
    {
        var file = Path.Combine(_directory, "compose.yaml");
        File.WriteAllText(file, $$"""
            services:
              {{services}}
            volumes: { data: { driver: local }, disk: { driver_opts: { type: none, o: bind, device: ./disk } } }
            networks: { plain: { ipam: { config: [{ subnet: 10.9.0.0/24 }] } } }
            """);
        return (adjust ?? (static spec => spec))(new ComposeSpec(file)).ToTopologySpec();
    }
}
