using System.Collections.Concurrent;
#if !NUNIT
using Xunit;
#endif

namespace Armadillo.Testing.Scenarios.Pools.Limits;

/// <summary>Records how many topologies are running during each test.</summary>
public abstract class CountingClass(OwnNotebook notebook)
{
    private static readonly ConcurrentDictionary<Instance, bool> _servers = [];

    [Test]
    public Task First() => WriteAndCountAsync();

    [Test]
    public Task Second() => WriteAndCountAsync();

    private async Task WriteAndCountAsync()
    {
        await notebook.Notes.AddAsync("written");
        Check.Equal("startup written", await notebook.Notes.ListAsync());
        _servers[notebook.Topology.Instances[0]] = true;
        var count = _servers.Keys.Count(server => server.State == InstanceState.Running);
        var root = Environment.GetEnvironmentVariable("SCENARIO_ROOT")!;
        await File.WriteAllTextAsync(Path.Combine(root, $"{Guid.NewGuid()}.running"), $"{count}");
    }
}

#if NUNIT
[TopologyTests, Parallelizable(ParallelScope.All)]
public sealed class Queued1(OwnNotebook notebook) : CountingClass(notebook);

[TopologyTests, Parallelizable(ParallelScope.All)]
public sealed class Queued2(OwnNotebook notebook) : CountingClass(notebook);

[TopologyTests, Parallelizable(ParallelScope.All)]
public sealed class Queued3(OwnNotebook notebook) : CountingClass(notebook);

[TopologyTests, Parallelizable(ParallelScope.All)]
public sealed class Queued4(OwnNotebook notebook) : CountingClass(notebook);

[TopologyTests, Parallelizable(ParallelScope.All)]
public sealed class Queued5(OwnNotebook notebook) : CountingClass(notebook);
#else
public sealed class Blocking1(EagerNotebook notebook) : CountingClass(notebook), IClassFixture<EagerNotebook>;

public sealed class Blocking2(EagerNotebook notebook) : CountingClass(notebook), IClassFixture<EagerNotebook>;

public sealed class Blocking3(EagerNotebook notebook) : CountingClass(notebook), IClassFixture<EagerNotebook>;

public sealed class Blocking4(EagerNotebook notebook) : CountingClass(notebook), IClassFixture<EagerNotebook>;

public sealed class Blocking5(EagerNotebook notebook) : CountingClass(notebook), IClassFixture<EagerNotebook>;

public sealed class NotebookOf<TClass> : OwnNotebook;

public sealed class Distinct1(NotebookOf<Distinct1> notebook) : CountingClass(notebook), IClassFixture<NotebookOf<Distinct1>>;

public sealed class Distinct2(NotebookOf<Distinct2> notebook) : CountingClass(notebook), IClassFixture<NotebookOf<Distinct2>>;

public sealed class Distinct3(NotebookOf<Distinct3> notebook) : CountingClass(notebook), IClassFixture<NotebookOf<Distinct3>>;

public sealed class Distinct4(NotebookOf<Distinct4> notebook) : CountingClass(notebook), IClassFixture<NotebookOf<Distinct4>>;

public sealed class Distinct5(NotebookOf<Distinct5> notebook) : CountingClass(notebook), IClassFixture<NotebookOf<Distinct5>>;
#endif
