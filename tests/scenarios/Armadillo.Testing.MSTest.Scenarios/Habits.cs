namespace Armadillo.Testing.Scenarios.Habits;

public sealed class StaticShelf : ShelfFixture;

[TestClass]
public abstract class StartsOnce
{
    private static Shelf? _shelf;

    [ClassInitialize(InheritanceBehavior.BeforeEachDerivedClass)]
    public static async Task StartAsync(TestContext context)
    {
        if (_shelf is null)
        {
            var fixture = new StaticShelf();
            await fixture.StartAsync();
            _shelf = fixture.Shelf;
        }
    }

    [TestMethod]
    public void Writes() => _shelf!.Add("poems");
}

[TopologyTests, DoNotParallelize]
public sealed partial class StartsOnce1 : StartsOnce;

[TopologyTests, DoNotParallelize]
public sealed partial class StartsOnce2 : StartsOnce;

public sealed class SharedShelf : ShelfFixture
{
    public override bool TestsShareData => true;
}

public sealed class WithoutData() : SystemFixture(new ServerSpec("sleep", "1000"));

/// <summary>Each test uses the fixtures that need no reset, and only then the one that does.</summary>
[TestClass, DoNotParallelize]
public sealed class PlainClass
{
    private static readonly ShelfFixture _neverReset = new();
    private static readonly ShelfFixture _resetByTests = new();
    private static readonly SharedShelf _shared = new();
    private static readonly WithoutData _withoutData = new();

    [ClassInitialize]
    public static async Task StartAsync(TestContext context)
    {
        await Task.WhenAll(_neverReset.StartAsync(), _resetByTests.StartAsync(), _shared.StartAsync(), _withoutData.StartAsync());
        _neverReset.Shelf.Add("of-the-set-up");
    }

    [ClassCleanup]
    public static async Task StopAsync()
    {
        _neverReset.Shelf.Remove("of-the-set-up");
        foreach (var fixture in new IAsyncDisposable[] { _neverReset, _resetByTests, _shared, _withoutData })
        {
            await fixture.DisposeAsync();
        }
    }

    [TestCleanup]
    public Task ResetAsync() => _resetByTests.ResetAsync();

    [TestMethod]
    public Task Plain_test_1() => UseAllAsync();

    [TestMethod]
    public Task Plain_test_2() => UseAllAsync();

    private static async Task UseAllAsync()
    {
        await using var own = new ShelfFixture();
        await own.StartAsync();
        own.Shelf.Add("poems");
        _resetByTests.Shelf.Add("poems");
        _shared.Shelf.Add("poems");
        _ = _withoutData.Topology;
        Console.WriteLine("only the fixture without a reset is left");
        _neverReset.Shelf.Add("poems");
        _neverReset.Shelf.Add("novels");
    }
}
