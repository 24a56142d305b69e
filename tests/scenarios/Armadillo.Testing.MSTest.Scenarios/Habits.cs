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
