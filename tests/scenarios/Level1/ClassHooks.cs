#if TUNIT || (TOPOLOGY_TESTS && !NUNIT)
namespace Armadillo.Testing.Scenarios.Level1;

// These frameworks cannot hold other tests back during the set-up of a class, so the classes run one after another.
public static class Hooked
{
    private static bool _hasPlays;

    public static ShelfFixture Fixture { get; } = new();

    public static void AddPlaysOnce()
    {
        if (!_hasPlays)
        {
            Fixture.Shelf.Add("plays");
            _hasPlays = true;
        }
    }
}

#if TUNIT
[NotInParallel]
#else
[TopologyTests]
[DoNotParallelize]
#endif
public sealed partial class HookWrites
{
#if TUNIT
    [Before(HookType.Class)]
    public static async Task SetUpAsync()
#else
    [ClassInitialize]
    public static async Task SetUpAsync(TestContext context)
#endif
    {
        await Task.Yield();
        Hooked.Fixture.Shelf.Add("poems");
    }

    [Test]
    public void A_first() => Hooked.Fixture.Shelf.CheckAndChange("atlas", "poems");

    [Test]
    public void B_second() => Hooked.Fixture.Shelf.CheckAndChange("atlas", "poems");
}

#if TUNIT
[NotInParallel]
#else
[TopologyTests]
[DoNotParallelize]
#endif
public sealed partial class HookOfAnotherClass
{
    [Test]
    public void A_first() => Hooked.Fixture.Shelf.CheckAndChange("atlas");

    [Test]
    public void B_second() => Hooked.Fixture.Shelf.CheckAndChange("atlas");
}

#if TUNIT
[NotInParallel]
#else
[TopologyTests]
[DoNotParallelize]
#endif
public sealed partial class HookRunsOnce
{
#if TUNIT
    [Before(HookType.Class)]
    public static void SetUp() => Hooked.AddPlaysOnce();
#else
    [ClassInitialize]
    public static void SetUp(TestContext context) => Hooked.AddPlaysOnce();
#endif

    [Test]
    public void Finds_the_work_of_either_class() => Hooked.Fixture.Shelf.CheckAndChange("atlas", "plays");
}

#if TUNIT
[NotInParallel]
#else
[TopologyTests]
[DoNotParallelize]
#endif
public sealed partial class HookRunsOnceToo
{
#if TUNIT
    [Before(HookType.Class)]
    public static void SetUp() => Hooked.AddPlaysOnce();
#else
    [ClassInitialize]
    public static void SetUp(TestContext context) => Hooked.AddPlaysOnce();
#endif

    [Test]
    public void Finds_the_work_of_either_class() => Hooked.Fixture.Shelf.CheckAndChange("atlas", "plays");
}
#endif
