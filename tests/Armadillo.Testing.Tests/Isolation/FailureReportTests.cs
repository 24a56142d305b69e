using System.IO.Compression;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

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
