using System.Reflection;

namespace Armadillo.Testing.Scenarios.Habits;

public sealed class StaticShelf : ShelfFixture;

[FixtureLifeCycle(LifeCycle.SingleInstance)]
public abstract class StartsOnce
{
    private static readonly StaticShelf _fixture = new();
    private static Shelf? _shelf;

    [OneTimeSetUp]
    public static async Task StartAsync()
    {
        if (_shelf is null)
        {
            await _fixture.StartAsync();
            _shelf = _fixture.Shelf;
            _shelf.Add("plays");
        }
    }

    [Test]
    public void Writes() => _shelf!.Add("poems");
}

public sealed class StartsOnce1 : StartsOnce;

public sealed class StartsOnce2 : StartsOnce;

[FixtureLifeCycle(LifeCycle.SingleInstance)]
public abstract class SeedsOnce(ShelfFixture fixture)
{
    private static bool _isSeeded;

    [OneTimeSetUp]
    public void Seed()
    {
        if (!Interlocked.Exchange(ref _isSeeded, true))
        {
            fixture.Shelf.Add("plays");
        }
    }

    [Test]
    public void Reads() => Check.True(fixture.Shelf.Books.Contains("atlas"), "the test finds the data of the fixture");
}

[TopologyTests] public sealed class SeedsOnce1(ShelfFixture fixture) : SeedsOnce(fixture);

[TopologyTests] public sealed class SeedsOnce2(ShelfFixture fixture) : SeedsOnce(fixture);

[AttributeUsage(AttributeTargets.Class)]
public sealed class WithPlaysAttribute : Attribute;

[FixtureLifeCycle(LifeCycle.SingleInstance)]
public abstract class ChoosesByAttribute(ShelfFixture fixture)
{
    private string[] Books => GetType().GetCustomAttribute<WithPlaysAttribute>() is null ? [] : ["plays"];

    [OneTimeSetUp]
    public void Seed() => Array.ForEach(Books, book => fixture.Shelf.Add(book));

    [Test]
    public void Reads() => fixture.Shelf.CheckAndChange(["atlas", .. Books]);
}

[TopologyTests, WithPlays] public sealed class ChoosesByAttribute1(ShelfFixture fixture) : ChoosesByAttribute(fixture);

[TopologyTests] public sealed class ChoosesByAttribute2(ShelfFixture fixture) : ChoosesByAttribute(fixture);

[FixtureLifeCycle(LifeCycle.SingleInstance)]
public abstract class ChoosesByArgument(ShelfFixture fixture, params string[] books)
{
    [OneTimeSetUp]
    public void Seed() => Array.ForEach(books, book => fixture.Shelf.Add(book));

    [Test]
    public void Reads() => fixture.Shelf.CheckAndChange(["atlas", .. books]);
}

[TopologyTests] public sealed class ChoosesByArgument1(ShelfFixture fixture) : ChoosesByArgument(fixture, "plays");

[TopologyTests] public sealed class ChoosesByArgument2(ShelfFixture fixture) : ChoosesByArgument(fixture);
