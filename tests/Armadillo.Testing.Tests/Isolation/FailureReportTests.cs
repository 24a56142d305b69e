using System.Diagnostics;
using System.IO.Compression;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Tests.Isolation;

public sealed class FailureReportTests() : TestsInDirectory("armadillo-tests-")
{
    private const string Server = """
        require('http').createServer((request, response) => response.writeHead(request.url == '/' ? 200 : 500).end())
            .listen(process.argv[1], '127.0.0.1')
        """;


    [Fact]
    [Needs("node")]
    public async Task It_shows_the_request_and_the_data_of_the_test_and_not_those_of_the_library()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var system = new ReportedSystem(Root);
        var test = new FakeTest("failing");
        var scope = await run.BeginAsync(test, typeof(object), [system], []);
        var web = system["web"];

        system.GetServer<FileServer>().Write("row-of-the-test");
        using var response = await web.HttpClient.GetAsync("/orders");
        var condition = Condition.When("a probe fails", async (_, token) =>
        {
            using var probe = await web.HttpClient.GetAsync("/probe", token);
            return (!probe.IsSuccessStatusCode, "it has");
        });
        await system.Topology.WaitAsync(condition, TimeSpan.FromMinutes(1));
        await scope.EndAsync(TestOutcome.Failed, new InvalidOperationException("on purpose"));

        Assert.Contains("the last request that failed: GET /orders at web: 500", test.Output, StringComparison.Ordinal);
        await using var bundle = await ZipFile.OpenReadAsync(Assert.Single(Directory.GetFiles(Root, "*.zip")));
        using var section = new StreamReader(await bundle.GetEntry("files.txt")!.OpenAsync());
        Assert.Equal("row-of-the-test", await section.ReadToEndAsync());
        Assert.Empty(system.GetServer<FileServer>().Names);
    }

    [Fact]
    public async Task A_line_break_in_a_statement_does_not_begin_a_line_of_the_output()
    {
        const string Statement = "SELECT 'one\n::error::two\r  ::error::three'";
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new ShellFixture(Root, Shells.Shell("db", "exec sleep 1000") with { Ports = [PortSpec.Main] })
        {
            Options = tests => tests.FailureBundles = false,
        };
        await fixture.StartAsync();
        using var logging = LoggerFactory.Create(builder => builder.AddTestOutput(fixture));
        using var driver = new ActivitySource("Npgsql");
        var test = new FakeTest("failing");
        var scope = await run.BeginAsync(test, typeof(object), [fixture], []);

        driver.StartActivity()!.SetTag("server.address", "127.0.0.1").SetTag("server.port", fixture.Topology["db"].Endpoint!.Port)
            .SetTag("db.query.text", Statement).SetTag("error.type", "42601").Dispose();
        logging.CreateLogger("app").Log(LogLevel.Error, default, Statement, null, static (text, _) => text);
        await scope.EndAsync(TestOutcome.Failed, new InvalidOperationException("on purpose"));

        Assert.Contains("the last request that failed: SELECT 'one ::error::two", test.Output, StringComparison.Ordinal);
        Assert.Contains(" | ::error::two", test.Output, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"[\r\n]\s*::error", test.Output);
    }

    [Fact]
    public void The_texts_of_a_kit_for_a_request_and_its_response_are_one_line()
    {
        var request = new ProtocolRequest(RequestKind.Write, "publish a\nb") { Text = "publish a\r\nb {}" };

        Assert.Equal(
            ["publish a b", "publish a b", "publish a b {}", "a b"],
            [request.Name, request.ShortText, request.Text, new ProtocolResponse("a\nb").Text]);
    }

    [Fact]
    public void Tests_whose_names_differ_only_at_the_end_keep_their_own_bundles()
    {
        var paths = new List<string>();
        foreach (var end in "abc")
        {
            paths.Add(BundlePaths.Prepare(Root, new string('x', 300) + end, "db"));

            // The time of a file says nothing about the run that has written it.
            File.SetLastWriteTimeUtc(paths[^1], DateTime.UnixEpoch);
        }

        Assert.Distinct(paths);
        Assert.All(paths, path => Assert.True(File.Exists(path)));
    }

    private sealed class ReportedSystem(string root)
        : SystemFixture(new FileSpec(), new ServerSpec("node", "-e", Server, "{port}") { Name = "web", Readiness = Condition.Http("/") })
    {
        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<ArmadilloOptions>(options => options.Retention = Retention.Delete)
            .Configure<TestOptions>(options => options.BundleDirectory = root)
            .AddSingleton<IBundleSection>(new FilesSection(this));
    }

    private sealed class FilesSection(SystemFixture system) : IBundleSection
    {
        public string Title => "Files";

        public Task<string?> DescribeAsync(TestIdentity test, CancellationToken cancellationToken) =>
            Task.FromResult<string?>(string.Join(' ', system.GetServer<FileServer>().Names));
    }
}
