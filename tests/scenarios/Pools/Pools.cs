using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.NotesProgram;
using Armadillo.Testing.RequestFailures;
using Microsoft.Extensions.DependencyInjection;
#if !NUNIT
using Xunit;
#endif

namespace Armadillo.Testing.Scenarios.Pools;

[ObserveConnections]
public sealed class PooledServer : ScenarioServer
{
    public Notes Notes => new(Server.Instance.Access["connectionString"]);

    protected override SingleServerSpec Configure(SingleServerSpec spec) =>
        base.Configure(spec) with { Authentication = false, ResetData = true };

    protected override void Configure(TestOptions options) => options.Sharing = TopologySharing.EqualSpecs;

    protected override Task OnStartedAsync(CancellationToken cancellationToken) => Notes.MigrateAsync(seedsOnce: false);
}

public class OwnNotebook : WebFixture<Notes>
{
    public OwnNotebook()
        : base(new SingleServerSpec { Name = "Notes", Arangod = Arangod.Emulator(), Authentication = false }) =>
        Settings["SeedsOnce"] = "true";

    public Notes Notes => Services.GetRequiredService<Notes>();

    protected override void ConfigureFixtureServices(IServiceCollection services) => ScenarioRoot.Use(services, GetType().Name);
}

/// <summary>Starts before the adapter asks for it.</summary>
public sealed class EagerNotebook : OwnNotebook
{
#if !NUNIT
    public EagerNotebook() => CreateClient();
#endif
}

[ReuseApplication]
public sealed class ReusedNotebook : OwnNotebook
{
    public Guid Id { get; } = Guid.NewGuid();
}

/// <summary>Three classes for two workers. The first two wait for each other, so they pass only on different topologies.</summary>
#if NUNIT
[Parallelizable]
#endif
public abstract class PooledClass(PooledServer server, OwnNotebook own, ReusedNotebook reused, EagerNotebook eager)
#if !NUNIT
    : IClassFixture<PooledServer>, IClassFixture<OwnNotebook>, IClassFixture<EagerNotebook>
#endif
{
    private static readonly Meeting _written = new();
    private static readonly Meeting _pointSet = new();
    private static readonly Meeting _pointMissed = new();
    private static readonly Meeting _crashed = new();
    private static int _count;

    private static string Root => Environment.GetEnvironmentVariable("SCENARIO_ROOT")!;

    [Test]
    public async Task Sees_nothing_of_the_others()
    {
        var isFirst = Interlocked.Increment(ref _count) == 1;
        var text = $"written-by-{GetType().Name}";
        Notes[] stores = [server.Notes, own.Notes, reused.Notes, eager.Notes];
        await Task.WhenAll(stores.Select(store => store.AddAsync(text)));
        await File.WriteAllLinesAsync(
            Path.Combine(Root, $"{GetType().Name}.used"),
            [server.Topology.Workspace.Directory, own.Topology.Workspace.Directory, $"{reused.Id}", eager.Topology.Workspace.Directory]);
        await _written.JoinAsync();
        if (Environment.GetEnvironmentVariable("SCENARIO_KILL") is not null)
        {
            using var host = System.Diagnostics.Process.GetCurrentProcess();
            host.Kill();
        }

        foreach (var store in stores)
        {
            Check.Equal($"startup {text}", await store.ListAsync());
        }

        await CheckFailurePointAsync(isFirst);
        await server.Services.GetRequiredService<IFailurePoints>().CrashAsync(server.Server);
        await _crashed.JoinAsync();
        Check.Equal(1, server.Topology.CrashReports.ForCurrentTest.Count);
    }

    private async Task CheckFailurePointAsync(bool setsIt)
    {
        if (setsIt)
        {
            await server.Server.Instance.FailurePoints.SetAsync(Requests.Writing("notes"), ArangoErrors.WriteConflict);
        }

        await _pointSet.JoinAsync();
        var write = server.Notes.AddAsync("another");
        await Task.WhenAny(write);
        await _pointMissed.JoinAsync();
        Check.Equal(setsIt, write.IsFaulted);
    }

    private sealed class Meeting
    {
        private readonly TaskCompletionSource _complete = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _arrivals;

        public Task JoinAsync()
        {
            if (Interlocked.Increment(ref _arrivals) == 2)
            {
                _complete.SetResult();
            }

            return _complete.Task.WaitAsync(TimeSpan.FromMinutes(3));
        }
    }
}

#if NUNIT
[TopologyTests]
#endif
public sealed class Pooled1(PooledServer server, OwnNotebook own, ReusedNotebook reused, EagerNotebook eager)
    : PooledClass(server, own, reused, eager);

#if NUNIT
[TopologyTests]
#endif
public sealed class Pooled2(PooledServer server, OwnNotebook own, ReusedNotebook reused, EagerNotebook eager)
    : PooledClass(server, own, reused, eager);

#if NUNIT
[TopologyTests]
#endif
public sealed class Pooled3(PooledServer server, OwnNotebook own, ReusedNotebook reused, EagerNotebook eager)
    : PooledClass(server, own, reused, eager);
