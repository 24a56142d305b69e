using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static Armadillo.Testing.Applications.Tests.ClassSetUpTests;
using static Armadillo.Testing.Applications.Tests.ShopDatabase;

namespace Armadillo.Testing.Applications.Tests.Level1;

/// <summary>Which classes get the data of a set-up that declares nothing.</summary>
public sealed class InferredSetUpTests
{
    [Fact]
    public async Task Another_class_on_a_fixture_that_a_set_up_has_created_gets_its_rows_and_is_told_so()
    {
        await using var tests = Series.AtLevel1(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        ShopDatabase shop = null!;
        await first.SetUpAsync(() => (shop = tests.Create(() => CreateShop())).RunAsync("INSERT INTO orders VALUES ('milk')"));

        var own = await first.RunAsync(() => Task.CompletedTask, shop);
        var other = await tests.RunAsync(async () => Assert.Equal("milk,tea", await shop.RunAsync(Products)), [shop]);

        Assert.Empty(own);
        Assert.Contains("because that set-up created the fixture", other, StringComparison.Ordinal);
        await shop.DisposeAsync();
    }

    [Fact]
    public async Task A_class_fixture_that_does_its_work_once_serves_the_later_classes_that_have_it()
    {
        await using var tests = Series.AtLevel1(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First", classFixture: typeof(OneTimeSeed));
        var second = new ClassSeries<ShopDatabase>(tests, "Second", classFixture: typeof(OneTimeSeed));
        var other = new ClassSeries<ShopDatabase>(tests, "Other", classFixture: typeof(Uri));

        await first.SetUpAsync(() => OneTimeSeed.RunAsync(() => Insert(tests, "milk")));
        await first.EndAsync();
        await other.SetUpAsync(() => Expect(tests, "tea"));
        var failed = await other.RunFailingAsync(() => Expect(tests, "milk,tea"));
        await second.SetUpAsync(() => OneTimeSeed.RunAsync(() => Insert(tests, "milk")));
        var output = await second.RunAsync(() => Expect(tests, "milk,tea"));

        Assert.DoesNotContain("First", failed, StringComparison.Ordinal);
        Assert.Contains("starts with what the set-up of First wrote", output, StringComparison.Ordinal);
        Assert.Equal("", await second.RunAsync(() => Expect(tests, "milk,tea")));
    }

    [Theory]
    [InlineData(true, "tea")]
    [InlineData(false, "milk,tea")]
    public async Task A_base_class_that_seeds_for_one_class_only_is_not_taken_for_one_that_runs_once(bool secondStarts, string expected)
    {
        await using var tests = Series.AtLevel1(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First", method: "Base.SetUp");
        var second = new ClassSeries<ShopDatabase>(tests, "Second", method: "Base.SetUp");

        await first.SetUpAsync(async () =>
        {
            await tests.Fixture.StartAsync();
            await Insert(tests, "milk");
        });
        await second.SetUpAsync(() => secondStarts ? tests.Fixture.StartAsync() : Task.CompletedTask);

        await second.RunAsync(() => Expect(tests, expected));
    }

    [Fact]
    public async Task A_class_fixture_that_seeds_for_one_class_only_is_not_taken_for_one_that_runs_once()
    {
        await using var tests = Series.AtLevel1(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First", classFixture: typeof(Uri));
        var second = new ClassSeries<ShopDatabase>(tests, "Second", classFixture: typeof(Uri));

        await first.SetUpAsync(() => Insert(tests, "milk"));
        await second.SetUpAsync(() => Task.CompletedTask);

        await second.RunAsync(() => Expect(tests, "tea"));
    }

    [Fact]
    public async Task What_a_static_lazy_task_writes_is_for_all_classes_and_what_its_first_caller_adds_is_not()
    {
        await using var tests = Series.AtLevel1(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        LazySeed.Shop = tests.Fixture;

        await first.SetUpAsync(async () =>
        {
            await LazySeed.Done.Value;
            await Insert(tests, "rice");
        });

        await first.RunAsync(() => Expect(tests, "milk,rice,tea"));
        await tests.RunAsync(() => Expect(tests, "milk,tea"));
    }

    [Fact]
    public async Task An_address_that_a_singleton_service_or_a_lazy_field_has_read_belongs_to_the_class()
    {
        await using var tests = Series.AtLevel1(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        var address = new Lazy<string>(() => tests.Fixture.ConnectionString);
        await using var services = new ServiceCollection().AddSingleton(_ => address.Value).BuildServiceProvider();

        await first.SetUpAsync(() => RunAsync(services.GetRequiredService<string>(), "INSERT INTO orders VALUES ('milk')"));

        await first.RunAsync(() => Expect(tests, "milk,tea"));
        await tests.RunAsync(() => Expect(tests, "tea"));
    }

    [Fact]
    public async Task A_set_up_that_only_has_the_address_of_a_static_fixture_is_isolated_too()
    {
        await using var tests = Series.AtLevel1(() => StaticShop.Fixture);
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        var address = "";
        await tests.RunAsync(() => address = tests.Fixture.ConnectionString);

        await first.SetUpAsync(() => RunAsync(address, "INSERT INTO orders VALUES ('milk')"));

        await tests.RunAsync(() => Expect(tests, "tea"));
        await first.RunAsync(() => Expect(tests, "milk,tea"));
    }

    [Theory]
    [InlineData(true, "demo,tea")]
    [InlineData(false, "tea")]
    public async Task The_startup_of_an_application_is_for_other_classes_only_if_they_share_it(bool isShared, string expected)
    {
        await using var tests = Series.AtLevel1(() => CreateShop());
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        IHost? application = null;

        await first.SetUpAsync(async () =>
        {
            application = await tests.Fixture.StartApplicationAsync("INSERT INTO orders VALUES ('demo')");
            tests.Fixture.Shared = isShared ? application : null;
            await Insert(tests, "milk");
        });

        await first.RunAsync(() => Expect(tests, "demo,milk,tea"));
        await tests.RunAsync(() => Expect(tests, expected));
        await application!.StopAsync();
        await tests.RunAsync(() => Expect(tests, "tea"));
    }

    [Fact]
    public async Task A_shared_application_that_starts_on_the_rows_of_a_class_gives_them_to_other_classes_with_a_warning()
    {
        var warnings = new RunWarnings();
        await using var tests = Series.AtLevel1(() => CreateShop(), warnings);
        var first = new ClassSeries<ShopDatabase>(tests, "First");
        await first.SetUpAsync(async () =>
        {
            await Insert(tests, "milk");
            tests.Fixture.Shared = await tests.Fixture.StartApplicationAsync("INSERT INTO orders VALUES ('demo')");
        });

        await first.RunAsync(() => Expect(tests, "demo,milk,tea"));
        var second = new ClassSeries<ShopDatabase>(tests, "Second");
        await second.SetUpAsync(() => Insert(tests, "rice"));
        await second.RunAsync(() => Expect(tests, "demo,milk,rice,tea"));
        await tests.RunAsync(() => Expect(tests, "demo,milk,tea"));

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
        public static ShopDatabase Shop { get; set; } = null!;

        public static Lazy<Task> Done { get; } = new(async () =>
        {
            await Shop.StartAsync();
            await Shop.RunAsync("INSERT INTO orders VALUES ('milk')");
        });
    }

    private static class StaticShop
    {
        static StaticShop() => Fixture = CreateShop();

        public static ShopDatabase Fixture { get; }
    }
}
