using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Misbehaver;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Isolation;

/// <summary>A test without a test framework.</summary>
internal sealed class FakeTest(string name, string? className = null, string? methodName = null) : ITestRun
{
    private readonly List<string> _output = [];

    public TestIdentity Test { get; } = new(name, name, className, methodName);

    public CancellationToken CancellationToken => CancellationToken.None;

    public string Output => string.Join('\n', _output);

    public List<string> Attachments { get; } = [];

    public void WriteOutput(string text) => _output.Add(text);

    public void Attach(string name, string path) => Attachments.Add($"{name}: {File.ReadAllText(path)}");
}

/// <summary>A fixture whose instances are shell scripts, with a given root directory.</summary>
internal sealed class ShellFixture(string root, params InstanceSpec[] instances) : TopologyFixture<ShellSpec>
{
    public Action<TestOptions> Options { get; init; } = static _ => { };

    public Action<IServiceCollection> AddServices { get; init; } = static _ => { };

    public Task StartAsync() => ((ITopologyFixture)this).StartAsync();

    public Task StopAsync() => ((ITopologyFixture)this).StopAsync();

    public Func<Topology, Task> OnStarted { get; init; } = static _ => Task.CompletedTask;

    public bool AllowLinkFaults { get; init; }

    protected override ShellSpec Configure(ShellSpec spec) => spec with { Instances = [.. instances], AllowLinkFaults = AllowLinkFaults };

    protected override void ConfigureServices(IServiceCollection services)
    {
        services.Configure<ArmadilloOptions>(o => o.RootDirectory = root).Configure(Options);
        AddServices(services);
    }

    protected override Task OnStartedAsync(CancellationToken cancellationToken) => OnStarted(Topology);
}

/// <summary>Compares only the names of its instances, as the spec of a kit compares only their counts.</summary>
internal sealed record ShellSpec : ITopologySpec
{
    public IReadOnlyList<InstanceSpec> Instances { get; init; } = [];

    public bool AllowLinkFaults { get; init; }

    public TopologySpec ToTopologySpec() => Shells.Topology([.. Instances]) with { AllowLinkFaults = AllowLinkFaults };

    public bool Equals(ShellSpec? other) => other is not null && Instances.Select(i => i.Name).SequenceEqual(other.Instances.Select(i => i.Name));

    public override int GetHashCode() => Instances.Count;
}
