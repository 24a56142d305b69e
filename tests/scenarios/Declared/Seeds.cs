using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Scenarios;

public sealed class Library : ShelfFixture
{
    /// <summary>An address, whose use tells the library nothing.</summary>
    public static Shelf StoredShelf { get; private set; } = null!;

    public void Warn(string text) => Topology.Instances[0].WarnOnce(text);

    protected override Task OnStartedAsync(CancellationToken cancellationToken)
    {
        Warn("from a start");
        StoredShelf = Shelf;
        return base.OnStartedAsync(cancellationToken);
    }
}

public static class Seeds
{
    private static readonly Library _library = AssemblyWideFixture.Get<Library>();
    private static int _playsCount;

    public static ShelfFixture Stranger { get; } = new();

    public static async Task AddPlaysAsync()
    {
        // From here on, the stack shows no set-up method.
        await Task.Yield();
        Check.Equal(1, await _library.OnceAsync("plays", _ =>
        {
            _library.Shelf.Add("plays");
            return Task.FromResult(Interlocked.Increment(ref _playsCount));
        }));
    }

    public static async Task AddPlaysAndPoemsAsync()
    {
        await AddPlaysAsync();
        _library.Shelf.Add("poems");
    }

    public static Task AddReviewsAsync() => _library.OnceAsync("reviews", async _ =>
    {
        await AddPlaysAsync();
        _library.Shelf.Add("reviews");
    });
}

#if XUNIT
public abstract class AsyncSetUp(Func<Task> setUpAsync) : IAsyncLifetime
{
#if XUNIT_V3
    public ValueTask InitializeAsync() => new(setUpAsync());

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }
#else
    public Task InitializeAsync() => setUpAsync();

    public Task DisposeAsync() => Task.CompletedTask;
#endif
}
#endif
