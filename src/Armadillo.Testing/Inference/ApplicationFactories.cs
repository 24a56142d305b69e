using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Inference;

/// <summary>
/// Starts the application of each <c>WebApplicationFactory</c> that holds a fixture. It would otherwise start with its first use in a test,
/// and the reset after that test would undo its migrations and seeds.
/// </summary>
internal sealed class ApplicationFactories(FixtureSearch search)
{
    private readonly ConditionalWeakTable<object, Lazy<Task>> _starts = [];

    /// <summary>Starts the factories among the objects, each of them once.</summary>
    public Task StartAsync(IEnumerable<object> objects) => Task.WhenAll(objects.Where(IsStartedByAdapter)
        .Select(factory => _starts.GetValue(factory, key => new(() => Task.Run(() => Start(key)))).Value));

    /// <summary>Returns the fixtures of the factories that <see cref="StartAsync"/> would start.</summary>
    public List<ITopologyFixture> FindFixturesOfUnstarted(IEnumerable<object> objects) =>
        [.. objects.Where(factory => IsStartedByAdapter(factory) && !_starts.TryGetValue(factory, out _)).SelectMany(FindFixtures)];

    /// <summary>
    /// Starts the fixtures of the factories that their applications have not asked for yet. A failure shows when one of them is used.
    /// </summary>
    public async Task StartRemainingFixturesAsync(IEnumerable<object> objects)
    {
        var remaining = objects.Where(IsStartedByAdapter).SelectMany(FindFixtures).Where(fixture => !fixture.IsRunning);
        await Task.WhenAll(remaining.Select(fixture => fixture.StartForCallerAsync(CancellationToken.None)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private bool IsStartedByAdapter(object value) => WebApplicationFactories.IsFactory(value) && value is not IFixtureWrapper
        && !value.GetType().IsDefined(typeof(StartOnFirstUseAttribute), inherit: true) && FindFixtures(value).Any();

    private void Start(object factory)
    {
        try
        {
            WebApplicationFactories.Start(factory);
        }
        catch (Exception e) when (FindAdvice(factory, e) is [_, ..] advice)
        {
            throw new InvalidOperationException($"{factory.GetType().Name} failed to start: {e.Message}\n{string.Join('\n', advice)}", e);
        }

        foreach (var fixture in FindFixtures(factory).Where(fixture => fixture.NeedsLease))
        {
            fixture.TestBed?.ForbidReplacement(
                $"Fresh servers would have other addresses than those that the application of {factory.GetType().Name} was started with.");
        }
    }

    private List<string> FindAdvice(object factory, Exception failure) =>
        [.. FindFixtures(factory).Select(fixture => fixture.TestBed).OfType<TestBed>()
            .SelectMany(testBed => KitAdvice.Find(testBed.Services, failure)).Distinct()];

    private IEnumerable<ITopologyFixture> FindFixtures(object factory) =>
        search.FindReachable([factory], testClass: null).OfType<ITopologyFixture>();
}
