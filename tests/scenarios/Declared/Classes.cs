using Armadillo.Testing;
using Armadillo.Testing.Scenarios;

[assembly: AssemblyWideFixture(typeof(Library))]
#if MSTEST
[assembly: Parallelize(Scope = ExecutionScope.MethodLevel)]
#elif NUNIT
[assembly: Parallelizable(ParallelScope.Fixtures)]
#endif

namespace Armadillo.Testing.Scenarios;

#if XUNIT
public sealed class DeclaresPlays : IClassFixture<DeclaresPlays.SetUp>
{
    public sealed class SetUp() : AsyncSetUp(Seeds.AddPlaysAsync);
#elif MSTEST
[TopologyTests]
public sealed class DeclaresPlays
{
    [ClassInitialize]
    public static async Task SetUpAsync(TestContext context) => await Seeds.AddPlaysAsync();
#else
public sealed class DeclaresPlays
{
#if TUNIT
    [Before(HookType.Class)]
#else
    [OneTimeSetUp]
#endif
    public static async Task SetUpAsync() => await Seeds.AddPlaysAsync();
#endif

    [Test]
    public void First() => Library.StoredShelf.CheckAndChange("atlas", "plays");

    [Test]
    public void Second() => First();
}

#if XUNIT
public sealed class DeclaresPlaysAndAddsPoems : IClassFixture<DeclaresPlaysAndAddsPoems.SetUp>
{
    public sealed class SetUp() : AsyncSetUp(Seeds.AddPlaysAndPoemsAsync);
#elif MSTEST
[TopologyTests]
public sealed class DeclaresPlaysAndAddsPoems
{
    [ClassInitialize]
    public static async Task SetUpAsync(TestContext context) => await Seeds.AddPlaysAndPoemsAsync();
#else
public sealed class DeclaresPlaysAndAddsPoems
{
#if TUNIT
    [Before(HookType.Class)]
#else
    [OneTimeSetUp]
#endif
    public static async Task SetUpAsync() => await Seeds.AddPlaysAndPoemsAsync();
#endif

    [Test]
    public void First() => Library.StoredShelf.CheckAndChange("atlas", "plays", "poems");

    [Test]
    public void Second() => First();
}

#if XUNIT
public sealed class DeclaresReviewsOfPlays : IClassFixture<DeclaresReviewsOfPlays.SetUp>
{
    public sealed class SetUp() : AsyncSetUp(Seeds.AddReviewsAsync);
#elif MSTEST
[TopologyTests]
public sealed class DeclaresReviewsOfPlays
{
    [ClassInitialize]
    public static async Task SetUpAsync(TestContext context) => await Seeds.AddReviewsAsync();
#else
public sealed class DeclaresReviewsOfPlays
{
#if TUNIT
    [Before(HookType.Class)]
#else
    [OneTimeSetUp]
#endif
    public static async Task SetUpAsync() => await Seeds.AddReviewsAsync();
#endif

    [Test]
    public void First() => Library.StoredShelf.CheckAndChange("atlas", "plays", "reviews");

    [Test]
    public void Second() => First();
}

#if MSTEST || NUNIT
[TopologyTests]
#endif
public sealed partial class DeclaresInEachTest(Library library)
{
    [Test]
    public async Task First()
    {
        await Seeds.AddPlaysAsync();
        library.Shelf.CheckAndChange("atlas", "plays");
    }

    [Test]
    public Task Second() => First();

    [Test]
    public void Without_the_call()
    {
        library.Warn("from a test, with {0} and größer");
        library.Shelf.CheckAndChange("atlas");
    }
}

#if MSTEST
[TopologyTests]
#endif
public sealed class DeclaresNothing
{
    [Test]
    public void First() => Library.StoredShelf.CheckAndChange("atlas");

    [Test]
    public void Second() => First();
}

#if MSTEST
[TopologyTests]
#endif
public sealed class Undeclared
{
    [Test]
    public void Uses_it() => Seeds.Stranger.Shelf.Add("anything");
}
