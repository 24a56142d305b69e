using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static Armadillo.Testing.Applications.Tests.ClassSetUpTests;

namespace Armadillo.Testing.Applications.Tests.Level1;

/// <summary>Which classes get the data of a set-up that declares nothing.</summary>
public sealed class InferredSetUpTests
{
    [Fact]
    public async Task Another_class_on_a_fixture_that_a_set_up_has_created_gets_its_rows_and_is_told_so()
    {
        await using var tests = Series.AtLevel1(CreateCache);
        var first = new ClassSeries<ShopCache>(tests, "First");
        ShopCache shop = null!;
        await first.SetUpAsync(() => (shop = tests.Create(CreateCache)).AddAsync("milk"));

        var own = await first.RunAsync(() => Task.CompletedTask, shop);
        var other = await tests.RunAsync(() => shop.ExpectAsync("milk,tea"), [shop]);

        Assert.Empty(own);
        Assert.Contains("because that set-up created the fixture", other, StringComparison.Ordinal);
        await shop.DisposeAsync();
    }

    [Fact]
    public async Task A_class_fixture_that_does_its_work_once_serves_the_later_classes_that_have_it()
    {
        await using var tests = Series.AtLevel1(CreateCache);
        var first = new ClassSeries<ShopCache>(tests, "First", classFixture: typeof(OneTimeSeed));
        var second = new ClassSeries<ShopCache>(tests, "Second", classFixture: typeof(OneTimeSeed));
        var other = new ClassSeries<ShopCache>(tests, "Other", classFixture: typeof(Uri));

        await first.SetUpAsync(() => OneTimeSeed.RunAsync(() => tests.Fixture.AddAsync("milk")));
        await first.EndAsync();
        await other.SetUpAsync(() => tests.Fixture.ExpectAsync("tea"));
        var failed = await other.RunFailingAsync(() => tests.Fixture.ExpectAsync("milk,tea"));
        await second.SetUpAsync(() => OneTimeSeed.RunAsync(() => tests.Fixture.AddAsync("milk")));
        var output = await second.RunAsync(() => tests.Fixture.ExpectAsync("milk,tea"));

        Assert.DoesNotContain("First", failed, StringComparison.Ordinal);
        Assert.Contains("starts with what the set-up of First wrote", output, StringComparison.Ordinal);
        Assert.Equal("", await second.RunAsync(() => tests.Fixture.ExpectAsync("milk,tea")));
    }

    [Theory]
    [InlineData(true, "tea")]
    [InlineData(false, "milk,tea")]
    public async Task A_base_class_that_seeds_for_one_class_only_is_not_taken_for_one_that_runs_once(bool secondStarts, string expected)
    {
        await using var tests = Series.AtLevel1(CreateCache);
        var first = new ClassSeries<ShopCache>(tests, "First", method: "Base.SetUp");
        var second = new ClassSeries<ShopCache>(tests, "Second", method: "Base.SetUp");

        await first.SetUpAsync(async () =>
        {
            await tests.Fixture.StartAsync();
            await tests.Fixture.AddAsync("milk");
        });
        await second.SetUpAsync(() => secondStarts ? tests.Fixture.StartAsync() : Task.CompletedTask);

        await second.RunAsync(() => tests.Fixture.ExpectAsync(expected));
    }

    [Fact]
    public async Task A_class_fixture_that_seeds_for_one_class_only_is_not_taken_for_one_that_runs_once()
    {
        await using var tests = Series.AtLevel1(CreateCache);
        var first = new ClassSeries<ShopCache>(tests, "First", classFixture: typeof(Uri));
        var second = new ClassSeries<ShopCache>(tests, "Second", classFixture: typeof(Uri));

        await first.SetUpAsync(() => tests.Fixture.AddAsync("milk"));
        await second.SetUpAsync(() => Task.CompletedTask);

        await second.RunAsync(() => tests.Fixture.ExpectAsync("tea"));
    }

    [Fact]
    public async Task What_a_static_lazy_task_writes_is_for_all_classes_and_what_its_first_caller_adds_is_not()
    {
        await using var tests = Series.AtLevel1(CreateCache);
        var first = new ClassSeries<ShopCache>(tests, "First");
        LazySeed.Shop = tests.Fixture;

        await first.SetUpAsync(async () =>
        {
            await LazySeed.Done.Value;
            await tests.Fixture.AddAsync("rice");
        });

        await first.RunAsync(() => tests.Fixture.ExpectAsync("milk,rice,tea"));
        await tests.RunAsync(() => tests.Fixture.ExpectAsync("milk,tea"));
    }

    [Fact]
    public async Task An_address_that_a_singleton_service_or_a_lazy_field_has_read_belongs_to_the_class()
    {
        await using var tests = Series.AtLevel1(CreateCache);
        var first = new ClassSeries<ShopCache>(tests, "First");
        var address = new Lazy<string>(() => tests.Fixture.ConnectionString);
        await using var services = new ServiceCollection().AddSingleton(_ => address.Value).BuildServiceProvider();

        await first.SetUpAsync(() => ShopCache.AddAsync(services.GetRequiredService<string>(), "milk"));

        await first.RunAsync(() => tests.Fixture.ExpectAsync("milk,tea"));
        await tests.RunAsync(() => tests.Fixture.ExpectAsync("tea"));
    }

    [Fact]
    public async Task A_set_up_that_only_has_the_address_of_a_static_fixture_is_isolated_too()
    {
        await using var tests = Series.AtLevel1(() => StaticShop.Fixture);
        var first = new ClassSeries<ShopCache>(tests, "First");
        var address = "";
        await tests.RunAsync(() => address = tests.Fixture.ConnectionString);

        await first.SetUpAsync(() => ShopCache.AddAsync(address, "milk"));

        await tests.RunAsync(() => tests.Fixture.ExpectAsync("tea"));
        await first.RunAsync(() => tests.Fixture.ExpectAsync("milk,tea"));
    }

    [Theory]
    [InlineData(true, "demo,tea")]
    [InlineData(false, "tea")]
    public async Task The_startup_of_an_application_is_for_other_classes_only_if_they_share_it(bool isShared, string expected)
    {
        await using var tests = Series.AtLevel1(CreateCache);
        var first = new ClassSeries<ShopCache>(tests, "First");
        IHost? application = null;

        await first.SetUpAsync(async () =>
        {
            application = await tests.Fixture.StartApplicationAsync(address => ShopCache.AddAsync(address, "demo"));
            tests.Fixture.Shared = isShared ? application : null;
            await tests.Fixture.AddAsync("milk");
        });

        await first.RunAsync(() => tests.Fixture.ExpectAsync("demo,milk,tea"));
        await tests.RunAsync(() => tests.Fixture.ExpectAsync(expected));
        await application!.StopAsync();
        await tests.RunAsync(() => tests.Fixture.ExpectAsync("tea"));
    }

    [Fact]
    public async Task A_shared_application_that_starts_on_the_rows_of_a_class_gives_them_to_other_classes_with_a_warning()
    {
        var warnings = new RunWarnings();
        await using var tests = Series.AtLevel1(CreateCache, warnings);
        var first = new ClassSeries<ShopCache>(tests, "First");
        await first.SetUpAsync(async () =>
        {
            await tests.Fixture.AddAsync("milk");
            tests.Fixture.Shared = await tests.Fixture.StartApplicationAsync(address => ShopCache.AddAsync(address, "demo"));
        });

        await first.RunAsync(() => tests.Fixture.ExpectAsync("demo,milk,tea"));
        var second = new ClassSeries<ShopCache>(tests, "Second");
        await second.SetUpAsync(() => tests.Fixture.AddAsync("rice"));
        await second.RunAsync(() => tests.Fixture.ExpectAsync("demo,milk,rice,tea"));
        await tests.RunAsync(() => tests.Fixture.ExpectAsync("demo,milk,tea"));

        var warning = Assert.Single(warnings, line => line.Contains("warning:", StringComparison.Ordinal));
        Assert.Contains("cannot be separated from what the set-up of First had written", warning, StringComparison.Ordinal);
        await tests.Fixture.Shared!.StopAsync();
    }

    private static class OneTimeSeed
    {
        private static bool _isDone;

        public static Task RunAsync(Func<Task> seedAsync) => Interlocked.Exchange(ref _isDone, true) ? Task.CompletedTask : seedAsync();
    }

    private static class LazySeed
    {
        public static ShopCache Shop { get; set; } = null!;

        public static Lazy<Task> Done { get; } = new(async () =>
        {
            await Shop.StartAsync();
            await Shop.AddAsync("milk");
        });
    }

    private static class StaticShop
    {
        static StaticShop() => Fixture = CreateCache();

        public static ShopCache Fixture { get; }
    }
}
