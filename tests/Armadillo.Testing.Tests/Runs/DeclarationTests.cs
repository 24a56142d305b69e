using Armadillo.Testing.Runs;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Tests.Runs;

public sealed class DeclarationTests
{
    [Fact]
    public async Task Only_the_class_that_starts_a_fixture_may_use_it()
    {
        await using var tests = new TestSeries<Library>(() => new Library(), Library.CreateRun());
        await using var own = tests.Create(() => new Library());
        var owner = new ClassSeries<Library>(tests, "Owner");
        Scenarios.Shelf stored = null!;

        await owner.SetUpAsync(async () =>
        {
            await ExpectUndeclaredAsync();
            await own.StartAsync();
            stored = own.Shelf;
            stored.Add("plays");
        });

        await owner.RunAsync(() => Task.Run(() => stored.CheckAndChange("atlas", "plays")));
        await owner.RunAsync(() => own.ExpectAsync("plays"));
        await tests.RunAsync(ExpectUndeclaredAsync);
        await tests.RunAsync(async () =>
        {
            await own.StartAsync();
            await own.ExpectAsync();
        });

        async Task ExpectUndeclaredAsync()
        {
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => own.AddAsync("poems"));
            Assert.Contains("await fixture.StartAsync()", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Any_test_may_use_a_fixture_with_shared_data_that_another_test_has_started()
    {
        await using var tests = new TestSeries<Library>(() => new Library(), Library.CreateRun());
        await using var container = tests.Create(() => new Library { TestsShareData = true });

        await tests.RunAsync(async () =>
        {
            await container.StartAsync();
            await container.AddAsync("plays");
        });

        await tests.RunAsync(() => container.AddAsync("poems"));
        await tests.RunAsync(() => container.ExpectAsync("plays", "poems"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_set_up_that_writes_for_only_one_of_two_classes_fails_the_later_one(bool hasOwnServers)
    {
        await using var tests = new TestSeries<Library>(() => new Library(), Library.CreateRun());
        await using var other = tests.Create(() => new Library());
        var first = new ClassSeries<Library>(tests, "First", method: "Seed");
        var second = new ClassSeries<Library>(tests, "Second", method: "Seed");
        var ofSecond = hasOwnServers ? other : tests.Fixture;

        await first.SetUpAsync(async () =>
        {
            await tests.Fixture.StartAsync();
            await tests.Fixture.AddAsync("plays");
        });
        await first.RunAsync(() => tests.Fixture.ExpectAsync("plays"));
        await second.SetUpAsync(() => ofSecond.StartAsync());

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => second.RunAsync(() => Task.CompletedTask, ofSecond));
        Assert.Matches("for First and wrote nothing for Second.*await fixture.OnceAsync", refusal.Message);
    }

    [Fact]
    public async Task A_set_up_may_write_nothing_to_another_fixture_of_the_same_name()
    {
        await using var tests = new TestSeries<Library>(() => new Library(), Library.CreateRun());
        await using var other = tests.Create(() => new Branch.Library());
        var first = new ClassSeries<Library>(tests, "First", method: "Seed");
        var second = new ClassSeries<Library>(tests, "Second", method: "Seed");

        await first.SetUpAsync(async () =>
        {
            await tests.Fixture.StartAsync();
            await tests.Fixture.AddAsync("plays");
        });
        await first.RunAsync(() => tests.Fixture.ExpectAsync("plays"));
        await second.SetUpAsync(() => other.StartAsync());

        await second.RunAsync(() => other.ExpectAsync(), other);
    }

    [Fact]
    public void An_assembly_wide_fixture_without_its_attribute_names_the_line()
    {
        var refusal = Assert.Throws<InvalidOperationException>(AssemblyWideFixture.Get<Library>);

        Assert.Contains("Add [assembly: AssemblyWideFixture(typeof(Library))]", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Change.None, true)]
    [InlineData(Change.Assignment, false)]
    [InlineData(Change.Item, false)]
    public async Task Equal_fixtures_share_servers_only_if_OnStartedAsync_leaves_them_unchanged(Change change, bool share)
    {
        await using var tests = new TestSeries<Catalog>(() => new Catalog(change), Library.CreateRun());
        await using var second = tests.Create(() => new Catalog(change));

        var (_, problems) = await tests.TryRunAsync(
            () => Task.Run(() => Assert.Equal(share, tests.Fixture.Topology == second.Topology)), [tests.Fixture, second]);

        Assert.Empty(problems);
        Assert.All([tests.Fixture, second], fixture => Assert.Equal(change == Change.None ? 0 : 1, fixture.Count()));
    }

    [Fact]
    public void A_fixture_whose_initializer_nobody_would_call_is_refused()
    {
        var refusal = Assert.Throws<InvalidOperationException>(() => TestClasses.ThrowIfInitializedByFramework(typeof(OnceTests)));

        Assert.Contains("OnStartedAsync, and remove IAsyncLifetime", refusal.Message, StringComparison.Ordinal);
    }

    public enum Change
    {
        None,
        Assignment,
        Item,
    }

    private static class Branch
    {
        public sealed class Library : Armadillo.Testing.Tests.Runs.Library;
    }

    private sealed class Catalog : Library
    {
        private readonly Change _change;
        private List<int> _ids = [];

        public Catalog(Change change) => (_change, Count) = (change, () => _ids.Count);

        /// <summary>Refers to the fixture, without being changed itself.</summary>
        public Func<int> Count { get; }

        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            switch (_change)
            {
                case Change.Assignment:
                    _ids = [1];
                    break;
                case Change.Item:
                    _ids.Add(1);
                    break;
            }

            return Task.CompletedTask;
        }
    }
}
