using Armadillo.Testing.Ownership;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Ownership;

public sealed class DeclarationTests
{
    [Fact]
    public async Task Without_inference_only_the_class_that_starts_a_fixture_may_use_it()
    {
        await using var tests = new TestSeries<Library>(() => new Library(), Library.CreateRun(InferenceMode.Off));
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

    [Theory]
    [InlineData(InferenceMode.Off)]
    [InlineData(InferenceMode.On)]
    public async Task Any_test_may_use_a_fixture_with_shared_data_that_another_test_has_started(InferenceMode mode)
    {
        await using var tests = new TestSeries<Library>(() => new Library(), Library.CreateRun(mode));
        await using var container = tests.Create(() => new Library { TestsShareData = true });

        await tests.RunAsync(async () =>
        {
            await container.StartAsync();
            await container.AddAsync("plays");
        });

        await tests.RunAsync(() => container.AddAsync("poems"));
        await tests.RunAsync(() => container.ExpectAsync("plays", "poems"));
    }

    [Fact]
    public async Task OnceAsync_overrules_the_guess_that_a_fixture_is_private_to_the_class_that_has_created_it()
    {
        await using var tests = new TestSeries<Library>(() => new Library(), Library.CreateRun(InferenceMode.On));
        Library created = null!;

        await new ClassSeries<Library>(tests, "First").SetUpAsync(async () =>
        {
            created = tests.Create(() => new Library());
            await created.AddOnceAsync("plays");
            await created.AddAsync("own");
        });

        await using (created)
        {
            await tests.RunAsync(() => created.ExpectAsync());
        }
    }

    [Fact]
    public void An_assembly_wide_fixture_without_its_attribute_names_the_line()
    {
        var refusal = Assert.Throws<InvalidOperationException>(AssemblyWideFixture.Get<Library>);

        Assert.Contains("Add [assembly: AssemblyWideFixture(typeof(Library))]", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(InferenceMode.Off)]
    [InlineData(InferenceMode.On)]
    public async Task A_static_flag_shares_data_only_with_inference_and_the_run_then_names_the_declaration_once(InferenceMode mode)
    {
        var warnings = new List<string>();
        await using var tests = new TestSeries<Library>(() => new Library(), Library.CreateRun(mode, warnings.Add));
        Flagged.IsDone = false;

        for (var index = 0; index < 3; index++)
        {
            var series = new ClassSeries<Library>(tests, $"Class{index}", typeof(Flagged));
            await series.SetUpAsync(() => Flagged.SeedAsync(tests.Fixture));
            await series.RunAsync(() => tests.Fixture.ExpectAsync(index == 0 || mode == InferenceMode.On ? ["plays"] : []));
        }

        Assert.Equal(mode == InferenceMode.On ? 1 : 0, warnings.Count);
        Assert.All(warnings, hint => Assert.Matches("Flagged.IsDone .* await fixture.OnceAsync", hint));
    }

    [Theory]
    [InlineData(InferenceMode.On, Change.None, true)]
    [InlineData(InferenceMode.On, Change.Assignment, true)]
    [InlineData(InferenceMode.On, Change.Item, true)]
    [InlineData(InferenceMode.On, Change.Entry, true)]
    [InlineData(InferenceMode.On, Change.InSet, false)]
    [InlineData(InferenceMode.On, Change.FixtureInSet, false)]
    [InlineData(InferenceMode.Off, Change.None, true)]
    [InlineData(InferenceMode.Off, Change.Assignment, false)]
    [InlineData(InferenceMode.Off, Change.Item, false)]
    public async Task Equal_fixtures_share_servers_only_if_both_get_what_OnStartedAsync_did(InferenceMode mode, Change change, bool share)
    {
        await using var tests = new TestSeries<Catalog>(() => new Catalog(change), Library.CreateRun(mode, warn: _ => { }));
        await using var second = tests.Create(() => new Catalog(change));

        var (_, problems) = await tests.TryRunAsync(
            () => Task.Run(() => Assert.Equal(share, tests.Fixture.Topology == second.Topology)), [tests.Fixture, second]);

        Assert.Empty(problems);
        Assert.All([tests.Fixture, second], fixture => Assert.Equal(change == Change.None ? 0 : 1, fixture.Count()));
    }

    [Fact]
    public async Task Options_that_would_have_no_effect_are_refused()
    {
        await using var off = new TestSeries<Library>(() => new() { BaselineAfterStartup = true }, Library.CreateRun(InferenceMode.Off));
        await using var on = new TestSeries<Library>(() => new WithoutInference(), Library.CreateRun(InferenceMode.On));

        var needsInference = await Assert.ThrowsAsync<InvalidOperationException>(() => off.Fixture.StartAsync());
        var needsRun = await Assert.ThrowsAsync<InvalidOperationException>(() => on.Fixture.StartAsync());

        Assert.Contains("Replace BaselineAfterStartup", needsInference.Message, StringComparison.Ordinal);
        Assert.Contains("a setting of the whole run", needsRun.Message, StringComparison.Ordinal);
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
        Entry,
        InSet,
        FixtureInSet,
    }

    private static class Flagged
    {
        public static bool IsDone { get; set; }

        public static async Task SeedAsync(Library library)
        {
            await library.StartAsync();
            if (!IsDone)
            {
                await library.AddAsync("plays");
                IsDone = true;
            }
        }
    }

    private sealed class WithoutInference : Library
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.UseLevel1().Configure<TestOptions>(options => options.Inference = InferenceMode.Off);
    }

    private sealed class Catalog : Library
    {
        private readonly Change _change;
        private readonly Dictionary<string, int> _names = [];
        private readonly HashSet<object> _set = [];
        private List<int> _ids = [];

        public Catalog(Change change) => (_change, Count) = (change, () => _ids.Count + _names.Count + _set.Count);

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
                case Change.Entry:
                    _names["atlas"] = 1;
                    break;
                case Change.InSet:
                    _set.Add(1);
                    break;
                case Change.FixtureInSet:
                    _set.Add(this);
                    break;
            }

            return Task.CompletedTask;
        }
    }
}
