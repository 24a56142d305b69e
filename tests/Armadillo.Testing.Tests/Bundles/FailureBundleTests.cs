using System.Diagnostics;
using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Isolation;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Bundles;

public sealed class FailureBundleTests : IAsyncLifetime
{
    private const string Secret = "abcdef0123456789abcdef";
    private const string Password = "open-sesame";
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-bundles-").FullName;
    private readonly AssemblyRun _run = new(static _ => { });

    private string Bundles => Path.Combine(_root, "bundles");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _run.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task A_failed_test_gets_one_bundle_without_secrets()
    {
        var test = new FakeTest("Orders.are </script> stored");
        await RunAsync(test, TestOutcome.Failed);

        var path = Assert.Single(Directory.GetFiles(Bundles, "*.zip"));
        Assert.StartsWith("failure-bundle: ", Assert.Single(test.Attachments), StringComparison.Ordinal);
        using var zip = ZipFile.OpenRead(path);
        Assert.Equal(
            ["aspire-logs.json", "events.jsonl", "index.html", "logs/server/stderr.log", "logs/server/stdout.log", "perfetto.json", "server-sh-c-echo-5-orders-open.txt", "state-of-the-shop.txt", "usage.txt"],
            zip.Entries.Select(entry => entry.FullName).Order(StringComparer.Ordinal));
        var texts = zip.Entries.ToDictionary(entry => entry.FullName, Read);
        Assert.All(texts.Values, text => Assert.DoesNotContain(Secret, text, StringComparison.Ordinal));
        Assert.All(texts.Values, text => Assert.DoesNotContain(Password, text, StringComparison.Ordinal));
        Assert.Contains("Host=127.0.0.1;Password=***;Database=shop", texts["index.html"], StringComparison.Ordinal);
        Assert.Contains("token ***", texts["logs/server/stdout.log"], StringComparison.Ordinal);
        Assert.Equal("three orders", texts["state-of-the-shop.txt"]);
        Assert.Equal("5 orders open\n", texts["server-sh-c-echo-5-orders-open.txt"]);
        Assert.Matches(@"^server +processor \d+\.\d+ s, memory [+-]?\d+\.\d MB \(now \d+ MB\), threads 0, descriptors ", texts["usage.txt"]);

        var page = texts["index.html"];
        var json = page[(page.IndexOf("let data = ", StringComparison.Ordinal) + 11)..];
        var data = JsonNode.Parse(json[..json.IndexOf(";\n", StringComparison.Ordinal)])!;
        Assert.Equal("Orders.are </script> stored", $"{data["test"]}");
        Assert.Equal("expected 3, seen 2", $"{data["failure"]}");
        Assert.Contains(data["events"]!.AsArray(), e => $"{e!["kind"]}" == "fault");
        Assert.Contains(data["lines"]!.AsArray(), line => $"{line!["text"]}" == "up");

        var slices = JsonNode.Parse(texts["perfetto.json"])!["traceEvents"]!.AsArray().Where(e => $"{e!["ph"]}" == "X").Select(e => $"{e!["name"]}").ToList();
        Assert.Contains("Suspended", slices);
        Assert.Contains("Orders.are </script> stored", slices);
        var resource = JsonNode.Parse(texts["aspire-logs.json"])!["resourceLogs"]!.AsArray().Single(r => $"{r!["resource"]!["attributes"]![0]!["value"]!["stringValue"]}" == "server")!;
        Assert.Contains(resource["scopeLogs"]![0]!["logRecords"]!.AsArray(), record => $"{record!["body"]!["stringValue"]}" == "up");
    }

    [Fact]
    public async Task A_bundle_has_the_start_the_failed_test_and_its_predecessor_but_no_earlier_test()
    {
        using var entered = _run.Enter();
        var server = Shell("server", "echo up; exec sleep 1000") with { Readiness = Condition.LogLine("^up$") };
        var fixture = new ShellFixture(_root, server) { Options = tests => tests.BundleDirectory = Bundles };
        await fixture.StartAsync();
        foreach (var name in new[] { "first", "second", "third", "fourth" })
        {
            var scope = await _run.BeginAsync(new FakeTest($"{name}-test"), typeof(object), [fixture], []);
            await File.AppendAllTextAsync(fixture.Topology["server"].Log.StandardOutputPath, $"{name}\n");
            await scope.EndAsync(TestOutcome.Failed, new InvalidOperationException("expected 3, seen 2"));
        }

        await fixture.StopAsync();

        using var zip = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(Bundles, "fourth*")));
        Assert.Equal("up\n[... 13 bytes before this are left out ...]\nthird\nfourth\n", Read(zip.GetEntry("logs/server/stdout.log")!));
        Assert.All(zip.Entries, entry => Assert.DoesNotMatch("(first|second)-test", Read(entry)));
        Assert.Matches("(?s)instance-launched.*test-began[^\n]*third-test.*fourth-test", Read(zip.GetEntry("events.jsonl")!));
    }

    [Fact]
    [Needs("gdb")]
    public async Task The_bundle_of_a_test_that_timed_out_contains_server_stacks()
    {
        await RunAsync(new FakeTest("waits"), TestOutcome.Failed, new InvalidOperationException("no order", new TimeoutException()));

        using var zip = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(Bundles, "*.zip")));
        Assert.StartsWith("server", Read(zip.GetEntry("stacks.txt")!), StringComparison.Ordinal);
    }

    [Fact]
    [Needs("dotnet-dump")]
    public async Task The_bundle_of_a_test_that_hangs_says_where_it_does()
    {
        // A thread, because async methods are not read from a process with much memory, which this one may be by now.
        var (begin, end) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        var body = new Thread(() => Hang(begin, end.Task)) { IsBackground = true };
        body.Start();
        await begin.Task;
        var test = new FakeTest("hangs", typeof(FailureBundleTests).FullName, nameof(Hang));

        await RunAsync(test, TestOutcome.Failed, new TimeoutException());

        end.SetResult();
        using var zip = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(Bundles, "*.zip")));
        var place = $"the test is in {typeof(FailureBundleTests)}.{nameof(Hang)}";
        Assert.StartsWith(place, Read(zip.GetEntry("stacks.txt")!), StringComparison.Ordinal);
        Assert.Contains($"[shells] at the timeout, {place}", test.Output, StringComparison.Ordinal);
    }

    [MethodImpl(MethodImplOptions.NoInlining | MethodImplOptions.NoOptimization)]
    private static void Hang(TaskCompletionSource begin, Task end)
    {
        begin.SetResult();
        end.Wait();
    }

    [Theory]
    [InlineData(false, "traffic-1")]
    [InlineData(true, "traffic-1")]
    [InlineData(true, "traffic")]
    public async Task Recorded_traffic_is_included_on_request_only(bool isFull, string recorder)
    {
        await RunAsync(new FakeTest("records"), TestOutcome.Failed, options: options => options.FullBundles = isFull, during: topology =>
            File.WriteAllText(Path.Combine(topology.Workspace.CreateInstanceDirectories(recorder).Data, "traffic.pcap0"), "packets"));

        using var zip = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(Bundles, "*.zip")));
        Assert.Equal(isFull ? "packets" : null, zip.GetEntry($"raw/{recorder}/data/traffic.pcap0") is { } entry ? Read(entry) : null);
    }

    [Fact]
    [Needs("kill")]
    public async Task A_crash_is_the_headline_and_what_the_test_saw_comes_second()
    {
        await RunAsync(new FakeTest("Orders.are stored"), TestOutcome.Failed, new HttpRequestException("An error occurred while sending the request."), during: topology =>
        {
            using var kill = Process.Start("kill", ["-ABRT", $"{topology["server"].ProcessId}"]);
            topology.Parts.Crashes.CrashToken.WaitHandle.WaitOne(TimeSpan.FromSeconds(30));
        });

        using var zip = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(Bundles, "*.zip")));
        Assert.Matches(@"""failure"":""server \(pid \d+\) crashed: killed by SIGABRT.*\\n\\nThe test saw HttpRequestException: An error occurred", Read(zip.GetEntry("index.html")!));
    }

    [Fact]
    public async Task Failures_with_the_same_name_do_not_overwrite_each_other()
    {
        await RunAsync(new FakeTest("Orders.are_stored(text: \"aaaa···\")"), TestOutcome.Failed);
        await RunAsync(new FakeTest("Orders.are_stored(text: \"aaaa···\")"), TestOutcome.Failed);

        Assert.Equal(2, Directory.GetFiles(Bundles, "*.zip").Length);
    }

    [Fact]
    public async Task A_passed_test_gets_no_bundle()
    {
        await RunAsync(new FakeTest("passes"), TestOutcome.Passed);

        Assert.False(Directory.Exists(Bundles));
    }

    private async Task RunAsync(FakeTest test, TestOutcome outcome, Exception? failure = null, Action<TestOptions>? options = null, Action<Topology>? during = null)
    {
        using var entered = _run.Enter();
        var fixture = new ShellFixture(_root, Shell("server", $"umask 077; echo {Secret} > secret; echo token {Secret}; echo up; exec sleep 1000") with
        {
            Readiness = Condition.LogLine("^up$"),
            Diagnostics = [new("sh", "-c", "echo 5 orders open")],
            Environment = _ => [new("DATABASE_URL", $"postgresql://shop:{Password}@127.0.0.1/shop"), new("ConnectionStrings__Shop", $"Host=127.0.0.1;Password={Password};Database=shop")],
        })
        {
            Options = tests =>
            {
                tests.BundleDirectory = Bundles;
                options?.Invoke(tests);
            },

            // Debuggers are slow on a busy machine.
            AddServices = services => services.AddSingleton<IBundleSection, ShopState>().Configure<ArmadilloOptions>(armadillo => armadillo.Crashes.StackTimeout = TimeSpan.FromMinutes(2)),
        };
        await fixture.StartAsync();
        var scope = await _run.BeginAsync(test, typeof(object), [fixture], []);
        await fixture.Topology["server"].SuspendAsync();
        await fixture.Topology["server"].ResumeAsync();
        during?.Invoke(fixture.Topology);
        await scope.EndAsync(outcome, outcome == TestOutcome.Passed ? null : failure ?? new InvalidOperationException("expected 3, seen 2"));
        if (Environment.GetEnvironmentVariable("KEEP_BUNDLE") is { } copy && Directory.Exists(Bundles))
        {
            File.Copy(Directory.GetFiles(Bundles)[0], copy, overwrite: true);
        }

        await fixture.StopAsync();
    }

    private static string Read(ZipArchiveEntry entry)
    {
        using var reader = new StreamReader(entry.Open());
        return reader.ReadToEnd();
    }

    private sealed class ShopState : IBundleSection
    {
        public string Title => "State of the shop";

        public Task<string?> DescribeAsync(TestIdentity test, CancellationToken cancellationToken) => Task.FromResult<string?>("three orders");
    }
}
