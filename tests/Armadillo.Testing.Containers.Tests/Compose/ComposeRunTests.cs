using System.Net;
using System.Net.Sockets;

namespace Armadillo.Testing.Containers.Tests.Compose;

/// <summary>Services run as they do with <c>docker compose up</c>.</summary>
public sealed class ComposeRunTests : ContainerTest
{
    [Fact]
    [Needs("container-engine")]
    public async Task Services_get_what_their_keys_say()
    {
        await using var topology = await StartAsync("""
            services:
              shell:
                image: armadillo-tests/redis:7
                entrypoint: sh
                hostname: broker
                tty: true
                stdin_open: true
                stop_grace_period: 100ms
              job: { image: armadillo-tests/redis:7, entrypoint: [sh, -c, echo done] }
              settings:
                image: armadillo-tests/redis:7
                entrypoint: [sh, -c, 'cat /etc/shop.conf /run/secrets/key /proc/sys/kernel/shmmni /proc/sys/kernel/hostname; touch /x || echo read-only; touch /new/file; echo end; exec sleep 1000']
                hostname: ${COMPOSE_PROJECT_NAME}-settings
                sysctls: { kernel.shmmni: 4321 }
                tmpfs: /tmp
                volumes: ["./new/directory:/new"]
                configs: [{ source: shop, target: /etc/shop.conf }]
                secrets: [{ source: key, target: key }]
                ulimits: { core: 0, nproc: 4000, nofile: { soft: 900, hard: 1000 } }
              guard: { image: armadillo-tests/redis:7, read_only: true, entrypoint: [sh, -c, 'touch /x || echo read-only; exec sleep 1000'] }
              store: { image: armadillo-tests/redis:7, deploy: { replicas: 2 }, ports: ["6379", "6379/udp"], healthcheck: { disable: false } }
              beside:
                image: armadillo-tests/redis:7
                network_mode: service:store
                entrypoint: [sh, -c, 'until redis-cli -h 127.0.0.1 ping; do sleep 0.1; done; exec sleep 1000']
              fixed: { image: armadillo-tests/redis:7, networks: { back: { ipv4_address: 10.213.250.7, ipv6_address: "fd00:250::7" } } }
              client:
                image: armadillo-tests/redis:7
                depends_on: [fixed]
                entrypoint:
                  - sh
                  - -c
                  - 'until redis-cli -h 10.213.250.7 ping && redis-cli -h fd00:250::7 ping; do sleep 0.1; done; echo both; exec sleep 1000'
              alone: { image: armadillo-tests/redis:7, network_mode: none, entrypoint: sleep 1000 }
            networks: { back: { ipam: { config: [{ subnet: 10.213.250.0/24 }, { subnet: "fd00:250::/64" }] } } }
            configs: { shop: { content: "price=5\n" } }
            secrets: { key: { environment: COMPOSE_PROJECT_NAME } }
            """);

        await topology.WaitAsync(Condition.LogLine("^done"), topology["job"], TimeSpan.FromSeconds(20));
        await topology.WaitAsync(Condition.LogLine("^end$"), topology["settings"], TimeSpan.FromSeconds(20));
        await topology.WaitAsync(Condition.LogLine("^read-only$"), topology["guard"], TimeSpan.FromSeconds(20));
        await topology.WaitAsync(Condition.LogLine("PONG"), topology["beside"], TimeSpan.FromSeconds(20));
        await topology.WaitAsync(Condition.LogLine("^both$"), topology["client"], TimeSpan.FromSeconds(20));

        // Its health check is that of the image, which has none, so the start has waited for the port.
        Assert.Equal("+PONG", await AskRedisAsync(topology["store-2"].Address, "PING"));
        Assert.Equal(InstanceState.Running, topology["shell"].State);

        // The engine counts the traffic of a network namespace, which these two share.
        Assert.Null((await topology["store"].MeasureAsync())!.BytesSent);
        Assert.Null((await topology["beside"].MeasureAsync())!.BytesSent);
        Assert.True((await topology["fixed"].MeasureAsync())!.BytesSent > 0);
        Assert.Empty(topology.Parts.Crashes.Unexpected);
        var log = await File.ReadAllTextAsync(Path.Combine(topology["settings"].Directories.Log, "stdout.log"));
        Assert.Matches($"price=5\n{topology.Name}4321\n{topology.Name}-settings\n", log);
        Assert.False(Directory.Exists(Path.Combine(Root, "new")));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_service_that_needs_another_one_is_restarted_until_it_is_there()
    {
        await using var topology = await StartAsync("""
            services:
              web:
                image: armadillo-tests/redis:7
                restart: always
                ports: ["6379"]
                entrypoint: [sh, -c, 'redis-cli -h store ping | head -1 | cat > /tmp/answer; test -s /tmp/answer && exec redis-server --protected-mode no; exit 1']
              worker:
                image: armadillo-tests/redis:7
                restart: unless-stopped
                entrypoint: [sh, -c, 'redis-cli -h store ping | head -1 | cat > /tmp/answer; test -s /tmp/answer && echo works && exec sleep 1000; exit 1']
              store: { image: armadillo-tests/redis:7, entrypoint: [sh, -c, 'sleep 4; exec redis-server --protected-mode no'] }
            """);

        Assert.Equal("+PONG", await AskRedisAsync(topology["web"].Address, "PING"));
        await topology.WaitAsync(Condition.LogLine("^works$"), topology["worker"], TimeSpan.FromSeconds(30));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_port_can_be_published_twice_and_for_both_protocols()
    {
        int[] ports;
        using (TcpListener one = new(IPAddress.Loopback, 0), other = new(IPAddress.Loopback, 0))
        {
            one.Start();
            other.Start();
            ports = [((IPEndPoint)one.LocalEndpoint).Port, ((IPEndPoint)other.LocalEndpoint).Port];
        }

        await using var topology = await StartAsync(
            $"services: {{ store: {{ image: 'armadillo-tests/redis:7', ports: ['{ports[0]}:6379', '{ports[0]}:6379/udp', '{ports[1]}:6379'] }} }}", static spec => spec with { KeepPorts = true });

        Assert.All(await Task.WhenAll(ports.Select(port => AskRedisAsync($"127.0.0.1:{port}", "PING"))), answer => Assert.Equal("+PONG", answer));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_container_is_stopped_by_the_signal_that_its_image_names()
    {
        Directory.CreateDirectory(Path.Combine(Root, "image"));
        await using var topology = await StartAsync("""
            services:
              web:
                build:
                  context: image
                  dockerfile_inline: |
                    FROM armadillo-tests/redis:7
                    STOPSIGNAL SIGINT
                entrypoint: [sh, -c, "trap '' TERM; trap 'echo interrupted; exit 0' INT; while true; do sleep 0.1; done"]
            """);

        var result = await topology["web"].StopAsync();

        Assert.True(result is { IsClean: true, WasForced: false }, result.ToString());
    }

    [Fact]
    [Needs("container-engine")]
    public async Task Hooks_run_after_the_start_and_before_the_stop()
    {
        await using var topology = await StartAsync("""
            services:
              web:
                image: armadillo-tests/redis:7
                user: "1000"
                volumes: ["./notes:/notes"]
                entrypoint: [sh, -c, "trap 'exit 0' TERM; while true; do sleep 0.1; done"]
                post_start:
                  - command: [sh, -c, 'echo $$(id -u) $$WORD $$PWD > /notes/started']
                    user: root
                    working_dir: /tmp
                    environment: [WORD=hello]
                pre_stop:
                  - { command: "sh -c 'echo bye > /notes/stopped'", user: root }
            """, spec => spec with { WritableHostPaths = ["notes"] });

        Assert.Equal("0 hello /tmp\n", await File.ReadAllTextAsync(Path.Combine(Root, "notes", "started")));
        Assert.False(File.Exists(Path.Combine(Root, "notes", "stopped")));
        Assert.True((await topology["web"].StopAsync()).IsClean);
        Assert.Equal("bye\n", await File.ReadAllTextAsync(Path.Combine(Root, "notes", "stopped")));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task Services_share_a_copy_of_what_they_could_change_on_the_host()
    {
        var (dump, settings) = (Path.Combine(Root, "data", "dump"), Path.Combine(Root, "settings"));
        Directory.CreateDirectory(Path.Combine(Root, "data"));
        await File.WriteAllTextAsync(dump, "dump\n");
        await File.WriteAllTextAsync(settings, "settings\n");
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(Path.Combine(Root, "socket")));

        await using var topology = await StartAsync("""
            services:
              writer:
                image: armadillo-tests/redis:7
                read_only: true
                volumes: ["./data/:/data", "./settings:/etc/settings", "./socket:/socket"]
                entrypoint: [sh, -c, 'test -S /socket && echo changed >> /data/dump && echo changed >> /etc/settings']
              reader:
                image: armadillo-tests/redis:7
                volumes: ["./data:/data:ro", "./settings:/etc/settings:ro"]
                entrypoint: [sh, -c, 'echo $$(cat /data/dump /etc/settings); exec sleep 1000']
                depends_on: { writer: { condition: service_completed_successfully } }
            """);

        await topology.WaitAsync(Condition.LogLine("^dump changed settings changed$"), topology["reader"], TimeSpan.FromSeconds(20));
        Assert.Equal(("dump\n", "settings\n"), (await File.ReadAllTextAsync(dump), await File.ReadAllTextAsync(settings)));
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_directory_that_is_too_large_for_a_copy_is_refused()
    {
        await using (var file = File.Create(Path.Combine(Directory.CreateDirectory(Path.Combine(Root, "data")).FullName, "dump")))
        {
            file.SetLength(257 << 20);
        }

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(
            "services: { web: { image: 'armadillo-tests/redis:7', volumes: ['./data:/data'] } }"));

        Assert.Matches("data', but it has more than 256 MiB. Add :ro .*WritableHostPaths", failure.Message);
    }

    [Fact]
    public async Task A_writable_host_path_that_no_service_mounts_is_an_error()
    {
        var failure = await Assert.ThrowsAsync<SpecException>(() => StartAsync(
            "services: { web: { image: shop, volumes: ['./data:/data'] } }", spec => spec with { WritableHostPaths = ["./date"] }));

        Assert.Contains("date', which no service mounts for writing", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_start_fails_when_its_hook_fails()
    {
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(
            "services: { web: { image: 'armadillo-tests/redis:7', post_start: [{ command: \"sh -c 'echo no luck; exit 3'\" }] } }"));

        Assert.Contains("failed with exit code 3: no luck", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_service_may_end_after_others_have_found_it_healthy()
    {
        await using var topology = await StartAsync("""
            services:
              setup:
                image: armadillo-tests/redis:7
                volumes: ["shared:/shared"]
                entrypoint: [sh, -c, 'touch /shared/certificate; until test -f /shared/used; do sleep 0.1; done; echo set up']
                healthcheck: { test: "test -f /shared/certificate", interval: 100ms }
              web:
                image: armadillo-tests/redis:7
                volumes: ["shared:/shared"]
                entrypoint: [sh, -c, 'touch /shared/used; exec sleep 1000']
                depends_on: { setup: { condition: service_healthy } }
            volumes: { shared: }
            """);

        var setup = topology["setup"];
        var hasEnded = Condition.When(
            "setup has ended",
            (_, _) => ValueTask.FromResult((setup.State is InstanceState.Stopped or InstanceState.Crashed, $"{setup.State}")));
        await topology.WaitAsync(hasEnded, TimeSpan.FromSeconds(20));
        Assert.Equal(InstanceState.Stopped, setup.State);
        Assert.Empty(topology.Parts.Crashes.Unexpected);
    }

    private async Task<Topology> StartAsync(string text, Func<ComposeSpec, ComposeSpec>? adjust = null)
    {
        var file = Path.Combine(Root, "compose.yaml");
        await File.WriteAllTextAsync(file, text);
        return await Starter.StartAsync((adjust ?? (static spec => spec))(new ComposeSpec(file)));
    }
}
