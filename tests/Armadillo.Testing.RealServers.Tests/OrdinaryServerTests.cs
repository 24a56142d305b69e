using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.RealServers.Tests;

/// <summary>Servers as people write them in ten lines: without signal handling, with colours, in the wrong place.</summary>
public sealed class OrdinaryServerTests : ServerTest
{
    private const string NodeServer = "require('http').createServer((q, r) => r.end('hello')).listen(process.env.PORT, '127.0.0.1', () => console.log('Server listening'))";

    private const string JavaServer = """
        import com.sun.net.httpserver.HttpServer;
        import java.net.InetSocketAddress;
        class Hello {
            public static void main(String[] a) throws Exception {
                HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(a[0])), 0);
                server.start();
            }
        }
        """;

    private const string SleepingScript = "echo ready; while true; do sleep 0.1; done";

    private static readonly Dictionary<string, string> _port = new() { ["PORT"] = "{port}" };

    public static TheoryData<string, ServerSpec> Servers => new()
    {
        { "node", new("node", "-e", NodeServer) { Environment = _port } },
        { "python3", new("python3", "-m", "http.server", "--bind", "127.0.0.1", "{port}") },
        {
            "npm",
            new("npm", "start")
            {
                Environment = _port,
                Files = new Dictionary<string, string> { ["package.json"] = """{ "name": "hello", "scripts": { "start": "node server.js" } }""", ["server.js"] = NodeServer },
            }
        },
        { "java", new("java", "Hello.java", "{port}") { Files = new Dictionary<string, string> { ["Hello.java"] = JavaServer } } },
        { "sh", new("sh", "-c", SleepingScript) { Readiness = Condition.LogLine("ready") } },
        { "bash", new("bash", "-c", $"trap 'exit 143' TERM; {SleepingScript}") { Readiness = Condition.LogLine("ready") } },
    };

    [SuppressMessage("Usage", "xUnit1045", Justification = "The name in front tells the cases apart.")]
    [Theory]
    [Needs("node", "python3", "npm", "java", "bash")]
    [MemberData(nameof(Servers))]
    public async Task A_server_without_signal_handling_stops_cleanly(string program, ServerSpec spec)
    {
        await using var topology = await Starter.StartAsync(spec);

        var stop = await topology.StopAsync();

        Assert.True(stop.IsClean, $"{program}: {Describe(stop)}");
    }

    [Fact]
    [Needs("node")]
    public async Task A_spec_can_ask_for_exit_code_0()
    {
        await using var topology = await Starter.StartAsync(new ServerSpec("node", "-e", NodeServer) { Environment = _port, Stop = new StopSpec { IsSignalExitClean = false } });

        Assert.Equal("node: killed by SIGTERM (not clean)", Describe(await topology.StopAsync()));
    }

    [Fact]
    [Needs("node")]
    public async Task A_coloured_log_line_matches_what_a_person_reads()
    {
        const string Program = """
            console.log('\x1b[32minfo\x1b[39m: Server \x1b[1mlistening\x1b[22m');
            process.stdout.write('10%\r100%\r' + 'x'.repeat(100000) + ' is long\nready> ');
            setInterval(() => { }, 1000);
            """;
        await using var topology = await Starter.StartAsync(new ServerSpec("node", "-e", Program)
        {
            Readiness = Condition.All(Condition.LogLine("^info: Server listening$"), Condition.LogLine("^100%$"), Condition.LogLine("is long$"), Condition.LogLine("^ready> $")),
        });

        Assert.Equal(["info: Server listening", "10%", "100%"], topology.Instances[0].Log.Tail(10).Take(3).Select(line => line.Text));
    }

    [Fact]
    [Needs("node")]
    public Task A_server_on_another_address_is_found() => AssertStartFailsAsync(
        new ServerSpec("node", "-e", NodeServer.Replace("127.0.0.1", "::1", StringComparison.Ordinal)) { Environment = _port },
        @"node listens on \[::1\]:(\d+) only, not on 127\.0\.0\.1:\1\. Let it listen on 127\.0\.0\.1, or set ListenAddress to ::1\.");

    [Fact]
    [Needs("node")]
    public async Task A_server_can_be_reached_on_the_address_of_its_spec()
    {
        await using var topology = await Starter.StartAsync(
            new ServerSpec("node", "-e", NodeServer.Replace("127.0.0.1", "::1", StringComparison.Ordinal)) { Environment = _port, ListenAddress = "::1" });

        using var http = new HttpClient();
        Assert.Equal("hello", await http.GetStringAsync(new Uri($"http://{topology.Instances[0].Address}/")));
    }

    [Fact]
    [Needs("npm")]
    public Task A_server_on_a_port_of_its_own_is_found() => AssertStartFailsAsync(
        new ServerSpec("npm", "start", "--", "{port}")
        {
            Files = new Dictionary<string, string>
            {
                ["package.json"] = """{ "name": "hello", "scripts": { "start": "node server.js" } }""",
                ["server.js"] = NodeServer.Replace("process.env.PORT", "0", StringComparison.Ordinal),
            },
        },
        @"npm listens on 127\.0\.0\.1:\d+, not on 127\.0\.0\.1:(\d+)\. Give it port \1, in an argument or variable that contains \{port\}\.");

    [Fact]
    [Needs("python3")]
    public Task Output_that_is_held_back_is_explained() => AssertStartFailsAsync(
        new ServerSpec("python3", "-c", "import time; print('Server listening'); time.sleep(1000)")
        {
            Environment = new Dictionary<string, string> { ["PYTHONUNBUFFERED"] = "" },
            Readiness = Condition.LogLine("Server listening"),
        },
        "python3 has written nothing to standard output. Many programs hold their output back while it goes to a file: use python -u or PYTHONUNBUFFERED=1");

    [Theory]
    [Needs("python3")]
    [InlineData("-uc", "")]
    [InlineData("-c", "1")]
    public async Task The_remedies_for_output_that_is_held_back_let_the_server_start(string options, string variable)
    {
        await using var topology = await Starter.StartAsync(
            new ServerSpec("python3", options, "import time; print('Server listening'); time.sleep(1000)")
            {
                Environment = new Dictionary<string, string> { ["PYTHONUNBUFFERED"] = variable },
                Readiness = Condition.LogLine("Server listening"),
            });

        Assert.Equal(InstanceState.Running, topology.Instances[0].State);
    }

    [Fact]
    [Needs("redis-server")]
    public Task A_server_that_moves_to_the_background_is_named() => AssertStartFailsAsync(
        new ServerSpec("redis-server", "--bind", "{listen}", "--port", "{port}", "--daemonize", "yes", "--dir", "{data}"),
        @"left redis-server \(pid \d+\) in the background; start it in the foreground");

    private async Task AssertStartFailsAsync(ServerSpec spec, string pattern)
    {
        var topology = spec.ToTopologySpec();
        await GrowingTimeout.ThrowsAsync<TopologyStartException>(
            TimeSpan.FromSeconds(3),
            timeout => Starter.StartAsync(
                topology with { Instances = [.. topology.Instances.Select(instance => instance with { StartTimeout = timeout })] }),
            pattern);
    }
}
