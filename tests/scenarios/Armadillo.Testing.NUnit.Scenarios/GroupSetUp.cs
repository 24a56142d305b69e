namespace Armadillo.Testing.Scenarios.SetUps.Group;

/// <summary>The namespace has a set-up too. Its classes know only a stored address.</summary>
[SetUpFixture]
[FixtureLifeCycle(LifeCycle.SingleInstance)]
public sealed class GroupSetUp
{
    private static readonly ShelfFixture _fixture = new();

    public static Shelf Shelf { get; private set; } = null!;

    [OneTimeSetUp]
    public static async Task StartAsync()
    {
        await _fixture.StartAsync();
        Shelf = _fixture.Shelf;
        Shelf.Add("of-the-group");
    }
}

[Parallelizable]
public abstract class SetUpOfGroup<TClass> : OneTimeMethods
{
    protected override Shelf Shelf => GroupSetUp.Shelf;

    protected override IEnumerable<string> OfGroup => ["of-the-group"];
}

/// <summary>Its teardown is its disposal, which NUnit does not announce.</summary>
[FixtureLifeCycle(LifeCycle.SingleInstance)]
public sealed class SetUpOfDisposable : IDisposable
{
    private readonly Shelf _shelf = GroupSetUp.Shelf;

    [Test]
    public void Test() => _shelf.CheckAndChange("atlas", "of-the-group");

    public void Dispose() => _shelf.Remove("atlas");
}

public sealed class SetUpOfGroup1 : SetUpOfGroup<SetUpOfGroup1>;
public sealed class SetUpOfGroup2 : SetUpOfGroup<SetUpOfGroup2>;
public sealed class SetUpOfGroup3 : SetUpOfGroup<SetUpOfGroup3>;
public sealed class SetUpOfGroup4 : SetUpOfGroup<SetUpOfGroup4>;
public sealed class SetUpOfGroup5 : SetUpOfGroup<SetUpOfGroup5>;
public sealed class SetUpOfGroup6 : SetUpOfGroup<SetUpOfGroup6>;
