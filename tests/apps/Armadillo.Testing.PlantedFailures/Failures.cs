using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Postgres;

namespace Armadillo.Testing.PlantedFailures;

/// <summary>Failures of servers under test, one of each kind.</summary>
internal static class Failures
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(3);

    public static IReadOnlyList<Failure> All(string crasherDirectory) =>
    [
        // Programs that die while a test waits for them.
        During(Program(crasherDirectory, "plain", "segfault")),
        During(Program(crasherDirectory, "plain", "assert")),
        During(Program(crasherDirectory, "plain", "stack-overflow")),
        During(Program(crasherDirectory, "plain", "double-free")),
        During(Script("node", "-e", "console.log('up'); setTimeout(() => { const order = undefined; order.total; }, 300)")),
        During(Script("node", "--max-old-space-size=30", "-e", "console.log('up'); const rows = []; setInterval(() => rows.push(new Array(1e6).fill('row')), 10)")),
        During(Script("sh", "-c", "echo up; sleep 0.3; exit 0")),
        new(() => CreateSpec(Sleeper()), async topology =>
        {
            Process.GetProcessById(topology.Instances[0].ProcessId!.Value).Kill();
            await WaitForCrashAsync(topology);
        }),

        // Programs that do not start.
        Starting(Redis() with { Arguments = plan => ["--port", $"{plan.Self.Port}", "--maxmemmory", "100mb"] }),
        Starting(Redis() with { Limits = new ProcessLimits { OpenFiles = 12 } }),
        Starting(Redis() with { Arguments = plan => ["--port", $"{plan.Self.Port}", "--dir", "/no/such/directory"] }),
        Starting(Script("node", "-e", "require('http').createServer().listen(process.env.TAKEN, '127.0.0.1', () => console.log('up'))") with { Environment = _ => [new("TAKEN", $"{TakenPort()}")] }),
        Starting(Script("sh", "-c", "echo loading data; sleep 2; echo still loading; sleep 1000") with { StartTimeout = _timeout }),
        Starting(Redis() with { Limits = new ProcessLimits { AddressSpaceBytes = 40 << 20 } }),
        Starting(Script("sh", "-c", "echo writing the journal; echo entry | tee /dev/full >/dev/null && echo up")),
        new(() => (new SingleServerSpec { Arangod = Arangod.Emulator(), Options = StartupOptions.None.With("server.threds", "4") }).ToTopologySpec(), WaitForCrashAsync),
        new(() => (new PostgresSpec { Migrations = [Migration.FromSql("CREATE TABLE orders (id integer);\nALTER TABLE order ADD COLUMN total numeric;")] }).ToTopologySpec(), WaitForCrashAsync),

        // Servers that run but do not work.
        new(() => CreateSpec(Redis()), async topology =>
        {
            using var stop = Process.Start("kill", ["-STOP", $"{topology.Instances[0].ProcessId}"]);
            await stop.WaitForExitAsync();
            await topology.WaitAsync(Condition.Command("redis-cli", ["-p", $"{topology.Instances[0].Endpoint!.Port}", "ping"]), topology.Instances[0], _timeout);
        }),
        new(() => CreateSpec(Redis()), topology => topology.WaitAsync(Condition.LogLine("Ready to accept conections"), topology.Instances[0], _timeout)),
        new(() => (new SingleServerSpec { Arangod = Arangod.Emulator(), TlsKeyFile = WriteCertificate() }).ToTopologySpec(), async topology =>
        {
            using var http = new HttpClient { BaseAddress = new UriBuilder(topology.Instances[0].Endpoint!) { Scheme = "http" }.Uri, Timeout = _timeout };
            await http.GetStringAsync("/_api/version");
        }),
        new(() => (new SingleServerSpec { Arangod = Arangod.Emulator() }).ToTopologySpec(), async topology =>
        {
            using var http = new HttpClient { BaseAddress = topology.Instances[0].Endpoint, Timeout = _timeout };
            http.DefaultRequestHeaders.Authorization = new("bearer", "token-of-yesterday");
            await http.GetStringAsync("/_api/database");
        }),
        new(() => CreateSpec(Program(crasherDirectory, "plain", "deadlock")), async topology =>
        {
            await Task.Delay(500);
            await topology.WaitAsync(Condition.LogLine("order 1 stored"), topology.Instances[0], _timeout);
        }),
        new(
            () => (new AgencySpec { Arangod = Arangod.Emulator(), Authentication = false }).ToTopologySpec(),
            async topology =>
            {
                await topology.Instances[0].KillAsync();
                await topology.Instances[1].KillAsync();
                using var http = new HttpClient { BaseAddress = topology.Instances[2].Endpoint, Timeout = _timeout };
                using var response = await http.PostAsync("/_api/agency/write", new StringContent("[[{\"/shop/open\":true}]]"));
                response.EnsureSuccessStatusCode();
            }),
        new(
            () => CreateSpec(Redis(), Replica()) with { AllowLinkFaults = true },
            async topology =>
            {
                await topology.Faults.PartitionAsync([topology["redis"]], [topology["replica"]]);
                await topology.WaitAsync(Condition.Command("sh", ["-c", $"redis-cli -p {topology["redis"].Endpoint!.Port} set a b; redis-cli -p {topology["replica"].Endpoint!.Port} get a | grep b"]), topology["replica"], _timeout);
            }),

        // Findings of sanitizers, unclean stops, leaks and a failed assertion.
        OnStop(Program(crasherDirectory, "address", "serve", "leak")),
        OnStop(Program(crasherDirectory, "thread", "serve", "race")),
        OnStop(Program(crasherDirectory, "undefined", "serve", "overflow")),
        new(() => CreateSpec(Program(crasherDirectory, "plain", "refuse-stop") with { Stop = new StopSpec { GracePeriod = _timeout } }), async topology =>
        {
            await Task.Delay(500);
            var stop = await topology.Instances[0].StopAsync();
            _ = stop.IsClean ? 0 : throw new InvalidOperationException($"The server did not stop cleanly: {stop}");
        }),
        new(() => CreateSpec(Script("sh", "-c", "trap 'exec 3</dev/null 4</dev/null 5</dev/null 6</dev/null 7</dev/null 8</dev/null 9</dev/null; echo opened' USR1; echo up; while :; do sleep 0.05; done")), async topology =>
        {
            await topology.Instances[0].SignalAsync(new ProcessSignal(10));
            await topology.WaitAsync(Condition.LogLine("opened"), topology.Instances[0], _timeout);
        })
        {
            Options = options => options.MaxNewDescriptors = 3,
        },
        new(() => CreateSpec(Redis()), async topology =>
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, topology.Instances[0].Endpoint!.Port);
            await client.GetStream().WriteAsync("INCR stock\r\nINCR stock\r\nQUIT\r\n"u8.ToArray());
            using var reader = new StreamReader(client.GetStream());
            var answer = await reader.ReadToEndAsync();
            throw new InvalidOperationException($"Expected the stock to be 3, but the answers were: {answer.ReplaceLineEndings(" ")}");
        }),
    ];

    private static TopologySpec CreateSpec(params IReadOnlyList<InstanceSpec> instances) => new() { Name = "shop", Instances = instances };

    private static Failure Starting(InstanceSpec instance) => new(() => CreateSpec(instance), WaitForCrashAsync);

    private static Failure During(InstanceSpec instance) => new(() => CreateSpec(instance, Sleeper()), WaitForCrashAsync);

    /// <summary>Stops the server during the test. The test itself passes.</summary>
    private static Failure OnStop(InstanceSpec instance) => new(() => CreateSpec(instance), async topology =>
    {
        await Task.Delay(1000);
        await topology.Instances[0].StopAsync();
    });

    private static Task WaitForCrashAsync(Topology topology) => topology.CancelOnCrashAsync(token => Task.Delay(TimeSpan.FromSeconds(30), token));

    private static InstanceSpec Script(string program, params string[] arguments) => new()
    {
        Name = "orders",
        Role = "server",
        Program = program,
        Arguments = _ => arguments,
        Ports = [],
        Readiness = Condition.LogLine("^up$"),
        Stop = new StopSpec { IsSignalExitClean = true },
    };

    private static InstanceSpec Sleeper() => Script("sh", "-c", "echo up; exec sleep 1000") with { Name = "prices" };

    /// <summary>Names the failure in a settings file, so that the command line does not reveal it.</summary>
    private static InstanceSpec Program(string crasherDirectory, string build, params string[] arguments) => Script("sh", "-c", $"exec {Path.Combine(crasherDirectory, $"server-{build}")} $(cat settings)") with
    {
        Prepare = (plan, token) => File.WriteAllTextAsync(Path.Combine(plan.Self.Directories.Root, "settings"), string.Join(' ', arguments), token),
        Readiness = arguments[0] is "serve" or "refuse-stop" ? Condition.LogLine("pid") : Condition.Launched,
    };

    private static InstanceSpec Redis() => new()
    {
        Name = "redis",
        Role = "store",
        Program = "redis-server",
        Arguments = plan => ["--port", $"{plan.Self.Port}", "--bind", "127.0.0.1", "--dir", plan.Self.Directories.Data, "--crash-memcheck-enabled", "no", "--slowlog-log-slower-than", "0"],
        Diagnostics = [new("redis-cli", "-p", "{port}", "slowlog", "get", "20")],
        Readiness = Condition.LogLine("Ready to accept connections"),
    };

    private static InstanceSpec Replica()
    {
        var redis = Redis();
        return redis with
        {
            Name = "replica",
            Arguments = plan => [.. redis.Arguments(plan), "--replicaof", "127.0.0.1", $"{plan.Instances[0].PeerPort}"],
            DependsOn = [Dependency.OnInstance("redis")],
        };
    }

    private static string WriteCertificate()
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=127.0.0.1", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch.AddYears(50), DateTimeOffset.UnixEpoch.AddYears(150));
        var path = Path.GetTempFileName();
        File.WriteAllText(path, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        return path;
    }

    /// <summary>Keeps a port, and itself, from being released.</summary>
    private static readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    private static int TakenPort()
    {
        _listener.Start();
        return ((IPEndPoint)_listener.LocalEndpoint).Port;
    }
}
