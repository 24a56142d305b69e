using System.Text;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.PlantedFailures;

/// <summary>One failure.</summary>
/// <param name="Spec">The servers.</param>
/// <param name="Body">The test.</param>
internal sealed record Failure(Func<TopologySpec> Spec, Func<Topology, Task> Body)
{
    public Action<TestOptions> Options { get; init; } = static _ => { };
}

/// <summary>The servers of a failure, below a directory of their own.</summary>
internal sealed class PlantedFixture(Failure failure, string work) : TopologyFixture<PlantedSpec>
{
    protected override PlantedSpec Configure(PlantedSpec spec) => new() { Create = failure.Spec };

    protected override void ConfigureServices(IServiceCollection services) => services
        .Configure<ArmadilloOptions>(options => options.RootDirectory = work)
        .Configure<TestOptions>(options =>
        {
            options.BundleDirectory = Path.Combine(work, "bundles");
            failure.Options(options);
        });
}

internal sealed record PlantedSpec : ITopologySpec
{
    public Func<TopologySpec> Create { get; init; } = static () => throw new InvalidOperationException("The fixture gives the topology.");

    public TopologySpec ToTopologySpec() => Create();
}

/// <summary>A test that records its output, which is part of its result.</summary>
internal sealed class PlantedTest(string name) : ITestRun
{
    private readonly StringBuilder _output = new();

    public TestIdentity Test { get; } = new(name, name);

    public CancellationToken CancellationToken => CancellationToken.None;

    public string Output => _output.ToString();

    public void WriteOutput(string text) => _output.AppendLine(text);

    public void Attach(string name, string path) => WriteOutput($"attached: {name} ({path})");
}
