namespace Armadillo.Testing.Containers.Tests.Compose;

/// <summary>How several files become one project, and where variables come from.</summary>
public sealed class ComposeProjectTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("compose-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void An_override_file_is_merged_into_the_first()
    {
        Write("compose.yaml", """
            services:
              web:
                image: shop:1
                command: [serve, --fast]
                environment: [MODE=production, LOG=info]
                ports: ["80"]
                volumes: ["./data:/data", "./logs:/logs"]
                depends_on: [store]
                cap_add: [NET_ADMIN]
                healthcheck: { test: [CMD, check], retries: 7 }
                build: .
              store: { image: redis, privileged: true, ports: ["6379"] }
            """);
        Write("compose.override.yaml", """
            services:
              web:
                command: serve
                environment: { MODE: test }
                ports: ["81"]
                volumes: ["./fixtures:/data"]
                depends_on: { cache: { condition: service_started } }
                cap_add: [NET_ADMIN, SYS_TIME]
                healthcheck: { test: [CMD, ping] }
                build: { target: debug }
              store: { ports: !reset [] }
              cache: { image: redis }
            """);

        var topology = new ComposeSpec(GetPath("compose.yaml")).ToTopologySpec();

        var (web, store) = (topology.Instances[0], topology.Instances[1]);
        Assert.Equal(["web", "store", "cache"], topology.Instances.Select(instance => instance.Name));
        Assert.Equal(["serve"], web.Arguments(null!));
        Assert.Equal(new Dictionary<string, string> { ["MODE"] = "test", ["LOG"] = "info" }, web.Environment(null!).ToDictionary());
        Assert.Equal([80, 81], web.Container!.Ports.Values);
        Assert.Equal([new(GetPath("fixtures"), "/data"), new(GetPath("logs"), "/logs")], web.Container.Mounts);
        Assert.Equal(["store", "cache"], web.DependsOn.Select(dependency => dependency.Name));
        Assert.Equal(["NET_ADMIN", "SYS_TIME"], web.Container.Capabilities);
        Assert.Equal(("the command ping  exits with 0", 7), (web.Health!.Condition!.Description, web.Health.Retries));
        Assert.Equal((_directory, "debug"), (web.Container.Build!.Directory, web.Container.Build.Target));
        Assert.Empty(store.Ports);
        Assert.Equal(["web", "store"], (new ComposeSpec(GetPath("compose.yaml")) { IgnoredKeys = ["compose.override.yaml"] }).ToTopologySpec().Instances.Select(instance => instance.Name));
    }

    [Fact]
    public void Several_files_can_be_named_in_the_spec_or_in_COMPOSE_FILE()
    {
        Write("compose.yaml", "services: { web: { image: shop:1 } }");
        Write("compose.override.yaml", "services: { web: { image: shop:2 } }");
        Write("ci/compose.yaml", "services: { web: { image: shop:3, volumes: [./data:/data] } }");

        var named = new ComposeSpec(GetPath("compose.yaml")) { OverrideFiles = ["ci/compose.yaml"] }.ToTopologySpec();
        Write(".env", "COMPOSE_PATH_SEPARATOR=,\nCOMPOSE_FILE=compose.yaml,ci/compose.yaml\n");
        var listed = new ComposeSpec(GetPath("compose.yaml")).ToTopologySpec();

        Assert.All([named, listed], topology =>
        {
            var container = Assert.Single(topology.Instances).Container!;
            Assert.Equal("shop:3", container.Image);
            Assert.Equal(GetPath("data"), Assert.Single(container.Mounts).Source);
        });
    }

    [Fact]
    public void A_service_can_extend_another_one_whose_paths_stay()
    {
        Write("common/services.yaml", """
            services:
              base: { image: "shop:1", env_file: base.env, volumes: ["./data:/data"] }
              server: { extends: base, command: serve, environment: { MODE: server } }
            """);
        Write("common/base.env", "MODE=base\nLOG=info");
        Write("compose.yaml", """
            services:
              web: { extends: { file: common/services.yaml, service: server }, environment: { COLOR: red } }
            """);

        var web = Assert.Single(new ComposeSpec(GetPath("compose.yaml")).ToTopologySpec().Instances);

        Assert.Equal(("shop:1", "serve"), (web.Container!.Image, Assert.Single(web.Arguments(null!))));
        Assert.Equal(GetPath("common/data"), Assert.Single(web.Container.Mounts).Source);
        Assert.Equal(new Dictionary<string, string> { ["MODE"] = "server", ["LOG"] = "info", ["COLOR"] = "red" }, web.Environment(null!).ToDictionary());
    }

    [Fact]
    public void Included_projects_have_their_own_directory_and_variables()
    {
        Write("store/compose.yaml", "services: { store: { image: 'redis:${TAG}', volumes: ['./data:/data', 'cache:/cache'] } }\nvolumes: { cache: }");
        Write("store/.env", "TAG=7");
        Write("compose.yaml", "include: [store/compose.yaml]\nservices: { web: { image: 'shop:${TAG-none}', depends_on: [store] } }");

        var topology = new ComposeSpec(GetPath("compose.yaml")).ToTopologySpec();

        Assert.Equal(["shop:none", "redis:7"], topology.Instances.Select(instance => instance.Container!.Image));
        Assert.Equal([GetPath("store/data"), "cache"], topology.Instances[1].Container!.Mounts.Select(mount => mount.Source));
    }

    [Fact]
    public void Errors_in_other_files_name_that_file_and_circles_are_errors()
    {
        Write("compose.yaml", "include: [store.yaml, circle.yaml]\nservices: { web: { image: shop, extends: web } }");
        Write("store.yaml", "services:\n  store:\n    image: redis\n    cpus: many\n  web: { image: other }");
        Write("circle.yaml", "services: { }\ninclude: [circle.yaml]");

        Assert.Equal([$"{GetPath("compose.yaml")}:2: the service 'web' extends itself."], GetProblems());
        Write("compose.yaml", "include: [circle.yaml]\nservices: { web: { image: shop } }");
        Assert.Equal([$"{GetPath("circle.yaml")}:1: the file includes itself."], GetProblems());
        Write("compose.yaml", "include: [store.yaml]\nservices: { web: { image: shop } }");
        Assert.Equal(
            [$"{GetPath("compose.yaml")}:1: the included file defines 'web' of services too, in another way.", $"{GetPath("store.yaml")}:4: 'many' is not a number such as 0.5."],
            GetProblems());
    }

    [Fact]
    public void Profiles_and_the_name_of_the_project_can_come_from_the_file_of_variables()
    {
        Write(".env", "COMPOSE_PROFILES=debug,ui\nCOMPOSE_PROJECT_NAME=market\n");
        Write("compose.yaml", """
            services:
              web: { image: "${COMPOSE_PROJECT_NAME}/web", profiles: [ui] }
              tools: { image: tools, profiles: [tools] }
            """);
        var spec = new ComposeSpec(GetPath("compose.yaml"));

        var topology = spec.ToTopologySpec();

        Assert.Equal(("market", "market/web"), (topology.Name, Assert.Single(topology.Instances).Container!.Image));
        Assert.Equal(["tools"], (spec with { Profiles = ["tools"] }).ToTopologySpec().Instances.Select(instance => instance.Name));
        Assert.Equal(2, (spec with { Profiles = ["*"] }).ToTopologySpec().Instances.Count);
    }

    [Fact]
    public void The_output_of_docker_compose_config_is_read()
    {
        Write("merged.yaml", """
            name: shop
            services:
              web:
                build: { context: /shop, dockerfile: Dockerfile }
                command: null
                entrypoint: null
                deploy: { resources: { limits: { cpus: 0.5, memory: "67108864" }, reservations: { memory: "1048576" } }, placement: {} }
                depends_on: { store: { condition: service_started, required: true, restart: true } }
                networks: { default: null, back: { aliases: [shop] } }
                ports: [{ mode: ingress, target: 80, published: "8080", protocol: tcp }]
                volumes:
                  - { type: bind, source: /shop/data, target: /data, bind: { create_host_path: true } }
                  - { type: volume, source: cache, target: /cache, volume: {} }
              store: { image: redis, networks: { default: null } }
            networks: { default: { name: shop_default }, back: { name: shop_back, external: true } }
            volumes: { cache: { name: shop_cache, external: true } }
            """);

        var web = new ComposeSpec(GetPath("merged.yaml")).ToTopologySpec().Instances[0];

        Assert.Equal(("", 0, 64L << 20), (web.Program, web.Arguments(null!).Count(), web.Container!.MemoryBytes));
        Assert.Equal(["/shop/data", "cache"], web.Container.Mounts.Select(mount => mount.Source));
    }

    [Fact]
    public void Files_of_variables_can_have_values_of_several_lines()
    {
        Write("web.env", "KEY=\"-----BEGIN KEY-----\nA=b\n-----END KEY-----\" # secret\r\nexport PLAIN=a b # comment\r\n\nTEXT='it\nis $PLAIN'\nEMPTY=\nURL=http://$PLAIN/#top\n");
        Write("raw.env", "RAW=\"$PLAIN\" # all\n");
        Write("compose.yaml", "services: { web: { image: shop, env_file: [web.env, { path: raw.env, format: raw }, { path: none.env, required: false }] } }");

        var variables = Assert.Single(new ComposeSpec(GetPath("compose.yaml")).ToTopologySpec().Instances).Environment(null!).ToDictionary();

        Assert.Equal(
            new Dictionary<string, string>
            {
                ["KEY"] = "-----BEGIN KEY-----\nA=b\n-----END KEY-----",
                ["PLAIN"] = "a b",
                ["TEXT"] = "it\nis $PLAIN",
                ["EMPTY"] = "",
                ["URL"] = "http://a b/#top",
                ["RAW"] = "\"$PLAIN\" # all",
            },
            variables);
    }

    [Fact]
    public void Files_of_other_encodings_work_or_are_named()
    {
        const string Text = "services:\n  web: { image: shop, environment: { NAME: Käse } }\n";
        File.WriteAllText(GetPath("compose.yaml"), Text.ReplaceLineEndings("\r\n"), System.Text.Encoding.Unicode);
        Assert.Equal("Käse", Assert.Single(Assert.Single(new ComposeSpec(GetPath("compose.yaml")).ToTopologySpec().Instances).Environment(null!)).Value);

        File.WriteAllText(GetPath("compose.yaml"), Text, System.Text.Encoding.Latin1);
        Assert.StartsWith(
            $"{GetPath("compose.yaml")}: the text is not valid UTF-8", Assert.Single(GetProblems()), StringComparison.Ordinal);
    }

    private IEnumerable<string> GetProblems() => Assert.Throws<SpecException>(new ComposeSpec(GetPath("compose.yaml")).ToTopologySpec).Problems.Order(StringComparer.Ordinal);

    private string GetPath(string name) => Path.Combine(_directory, name);

    private void Write(string name, string content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(GetPath(name))!);
        File.WriteAllText(GetPath(name), content);
    }
}
