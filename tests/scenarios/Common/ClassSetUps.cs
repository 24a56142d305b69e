#if !TUNIT && (NUNIT || !TOPOLOGY_TESTS)
using System.Globalization;
#if !NUNIT
using Xunit;
#endif

namespace Armadillo.Testing.Scenarios.SetUps;

/// <summary>What a class does before and after its tests. The seed deals these out to the classes, and so decides their order.</summary>
public sealed class SetUpPlan(Type testClass)
{
    private static readonly int _seed = int.Parse(Environment.GetEnvironmentVariable("SCENARIO_SEED") ?? "1", CultureInfo.InvariantCulture);

    private readonly string _book = testClass.Name;
    private readonly Kind _kind = Deal()[testClass.Name[^1] - '1'];

    private enum Kind
    {
        DoesNothing,
        AddsBook,
        AddsBookAndRemovesItAfterwards,
        ChangesSchema,
        RemovesSeed,
        WritesOnlyAfterwards,
    }

    /// <summary>What each test of the class finds when it runs alone.</summary>
    public IEnumerable<string> Expected => _kind switch
    {
        Kind.AddsBook or Kind.AddsBookAndRemovesItAfterwards => ["atlas", _book],
        Kind.ChangesSchema => ["atlas", "schema"],
        Kind.RemovesSeed => [],
        _ => ["atlas"],
    };

    public void SetUp(Func<Shelf> getShelf)
    {
        if (_kind is Kind.DoesNothing or Kind.WritesOnlyAfterwards)
        {
            return;
        }

        var shelf = getShelf();
        Check.True(shelf.Books.All(book => book is "atlas" or "of-the-group"), $"the set-up finds {string.Join(", ", shelf.Books)}");
        shelf.Remove("atlas");
        Array.ForEach([.. Expected], shelf.Add);
    }

    public void TearDown(Func<Shelf> getShelf)
    {
        if (_kind == Kind.AddsBookAndRemovesItAfterwards)
        {
            Check.True(getShelf().Books.Contains(_book), "the teardown finds what the set-up wrote");
            getShelf().Remove(_book);
        }
        else if (_kind == Kind.WritesOnlyAfterwards)
        {
            getShelf().Add("of-a-teardown");
        }
    }

    private static Kind[] Deal()
    {
        var kinds = Enum.GetValues<Kind>();
        new Random(_seed).Shuffle(kinds);
        return kinds;
    }
}

public abstract class SetUpTests
{
    protected abstract Shelf Shelf { get; }

    protected virtual IEnumerable<string> OfGroup => [];

    [Test]
    public Task First() => CheckAsync();

    [Test]
    public Task Second() => CheckAsync();

    [Test]
    public Task Third() => CheckAsync();

    private async Task CheckAsync()
    {
        await Task.Yield();
        Shelf.CheckAndChange(new SetUpPlan(GetType()).Expected.Concat(OfGroup));
    }
}

#if NUNIT
[FixtureLifeCycle(LifeCycle.SingleInstance)]
public abstract class OneTimeMethods : SetUpTests
{
    [OneTimeSetUp]
    public async Task SetUpAsync()
    {
        await Task.Yield();
        new SetUpPlan(GetType()).SetUp(() => Shelf);
    }

    [OneTimeTearDown]
    public void TearDown() => new SetUpPlan(GetType()).TearDown(() => Shelf);
}

public sealed class EqualShelf : ShelfFixture;

/// <summary>Each class has its own fixture, and equal fixtures share a server.</summary>
[Parallelizable]
public abstract class SetUpOfEqual<TClass>(EqualShelf fixture) : OneTimeMethods
{
    protected override Shelf Shelf => fixture.Shelf;
}

[TopologyTests] public sealed class SetUpOfEqual1(EqualShelf fixture) : SetUpOfEqual<SetUpOfEqual1>(fixture);
[TopologyTests] public sealed class SetUpOfEqual2(EqualShelf fixture) : SetUpOfEqual<SetUpOfEqual2>(fixture);
[TopologyTests] public sealed class SetUpOfEqual3(EqualShelf fixture) : SetUpOfEqual<SetUpOfEqual3>(fixture);
[TopologyTests] public sealed class SetUpOfEqual4(EqualShelf fixture) : SetUpOfEqual<SetUpOfEqual4>(fixture);
[TopologyTests] public sealed class SetUpOfEqual5(EqualShelf fixture) : SetUpOfEqual<SetUpOfEqual5>(fixture);
[TopologyTests] public sealed class SetUpOfEqual6(EqualShelf fixture) : SetUpOfEqual<SetUpOfEqual6>(fixture);
#else
public abstract class ClassFixture : IDisposable
{
    private readonly SetUpPlan _plan;
    private readonly Func<Shelf> _getShelf;

    protected ClassFixture(Type testClass, Func<Shelf> getShelf)
    {
        _plan = new SetUpPlan(testClass);
        _getShelf = getShelf;
        _plan.SetUp(getShelf);
    }

    public void Dispose()
    {
        GC.SuppressFinalize(this);
        _plan.TearDown(_getShelf);
    }
}

/// <summary>The collection has a set-up too, and its classes know only a stored address.</summary>
public sealed class Group : IDisposable
{
    private readonly ShelfFixture _fixture = new();

    public Group()
    {
        _fixture.StartAsync().GetAwaiter().GetResult();
        Shelf = _fixture.Shelf;
        Shelf.Add("of-the-group");
    }

    public Shelf Shelf { get; }

    public void Dispose() => _fixture.Dispose();
}

[CollectionDefinition(nameof(Group))]
public sealed class GroupDefinition : ICollectionFixture<Group>;

public sealed class OnGroup<TClass>(Group group) : ClassFixture(typeof(TClass), () => group.Shelf);

[Collection(nameof(Group))]
public abstract class SetUpOfGroup<TClass>(Group group) : SetUpTests, IClassFixture<OnGroup<TClass>>
{
    protected override Shelf Shelf => group.Shelf;

    protected override IEnumerable<string> OfGroup => ["of-the-group"];
}

public sealed class SetUpOfGroup1(Group group) : SetUpOfGroup<SetUpOfGroup1>(group);
public sealed class SetUpOfGroup2(Group group) : SetUpOfGroup<SetUpOfGroup2>(group);
public sealed class SetUpOfGroup3(Group group) : SetUpOfGroup<SetUpOfGroup3>(group);
public sealed class SetUpOfGroup4(Group group) : SetUpOfGroup<SetUpOfGroup4>(group);
public sealed class SetUpOfGroup5(Group group) : SetUpOfGroup<SetUpOfGroup5>(group);
public sealed class SetUpOfGroup6(Group group) : SetUpOfGroup<SetUpOfGroup6>(group);
#endif
#endif
