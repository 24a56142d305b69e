using Armadillo.Testing.Adapters;
using Armadillo.Testing.Runs;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Tests.Runs;

public sealed class OnceTests : IAsyncLifetime
{
    private TestSeries<Library> Tests { get; } = new(() => new Library(), Library.CreateRun());

    private Library Books => Tests.Fixture;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Tests.DisposeAsync().AsTask();

    [Fact]
    public async Task Parallel_callers_get_the_result_and_the_data_of_one_run_and_nothing_else_of_each_other()
    {
        var runCount = 0;

        await Task.WhenAll(Enumerable.Range(0, 4).Select(index => Task.Run(async () =>
        {
            var series = await SetUpAsync(async () =>
            {
                Assert.Equal(1, await Books.OnceAsync("plays", async _ =>
                {
                    await Books.AddAsync("plays");
                    return Interlocked.Increment(ref runCount);
                }));
                await Books.AddAsync($"own{index}");
            });
            await series.RunAsync(() => Books.ExpectAsync("plays", $"own{index}"));
            await series.EndAsync();
        })));

        await Tests.RunAsync(() => Books.ExpectAsync());
    }

    [Fact]
    public async Task A_failure_reaches_every_caller_and_leaves_no_data()
    {
        var failures = new List<Exception>();
        for (var index = 0; index < 2; index++)
        {
            var series = await SetUpAsync(async () => failures.Add(await Assert.ThrowsAsync<FormatException>(SeedHalfAsync)));
            await series.RunAsync(() => Books.ExpectAsync());
        }

        Assert.Same(failures[0], failures[1]);

        Task SeedHalfAsync() => Books.OnceAsync("plays", async _ =>
        {
            await Books.AddAsync("half");
            throw new FormatException();
        });
    }

    [Fact]
    public async Task Classes_may_call_the_same_works_in_any_order_or_only_the_first()
    {
        await SetUpWithAsync("plays", "poems");

        await (await SetUpWithAsync("poems", "plays")).RunAsync(() => Books.ExpectAsync("plays", "poems"));
        await (await SetUpWithAsync("plays")).RunAsync(() => Books.ExpectAsync("plays"));
        var parallel = await SetUpAsync(() => Task.WhenAll(Books.AddOnceAsync("plays"), Books.AddOnceAsync("poems")));
        await parallel.RunAsync(() => Books.ExpectAsync("plays", "poems"));
    }

    [Fact]
    public async Task A_class_or_test_that_would_get_work_which_it_does_not_call_is_refused()
    {
        await SetUpWithAsync("plays", "poems");

        var ofClass = await (await SetUpWithAsync("poems")).RunRefusedAsync();
        var (_, ofTest) = await Tests.TryRunAsync(() => Books.AddOnceAsync("poems"), [Books]);

        Assert.All(
            [ofClass, Assert.Single(ofTest).Message],
            message => Assert.Contains("on the data of \"plays\"", message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Works_that_ran_without_each_other_cannot_be_combined()
    {
        await SetUpWithAsync("plays");
        await SetUpWithAsync("poems");

        await ExpectRefusalAsync("without \"plays\"", () => SetUpWithAsync("plays", "poems"));
    }

    [Fact]
    public async Task Work_that_writes_nothing_combines_with_any_other()
    {
        foreach (var book in (string[])["plays", "poems"])
        {
            var series = await SetUpAsync(async () =>
            {
                Assert.Equal("plays", await Books.OnceAsync("value", _ => Task.FromResult(book)));
                await Books.AddOnceAsync(book);
            });
            await series.RunAsync(() => Books.ExpectAsync(book));
        }
    }

    [Fact]
    public async Task Work_that_has_found_its_data_in_that_of_other_work_depends_on_that()
    {
        await SetUpAsync(async () =>
        {
            await Books.OnceAsync("demo", _ => Books.AddAsync("plays"));
            await Books.AddOnceAsync("plays");
        });

        var refusal = await (await SetUpWithAsync("plays")).RunRefusedAsync();

        Assert.Contains("on the data of \"demo\"", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Code_that_runs_beside_the_call_gets_the_servers_after_it()
    {
        var first = await SetUpAsync(() => Task.WhenAll(Books.AddOnceAsync("plays"), Books.AddAsync("own")));

        await first.RunAsync(() => Books.ExpectAsync("plays", "own"));
        await (await SetUpWithAsync("plays")).RunAsync(() => Books.ExpectAsync("plays"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_caller_that_has_written_before_is_refused_whether_or_not_it_is_the_first(bool isFirst)
    {
        await SetUpWithAsync(isFirst ? [] : ["plays"]);

        await SetUpAsync(WriteAndCallAsync);
        await Tests.RunAsync(WriteAndCallAsync);

        await (await SetUpWithAsync("plays")).RunAsync(() => Books.ExpectAsync("plays"));

        async Task WriteAndCallAsync()
        {
            await Books.StartAsync();
            await Books.AddAsync("own");
            await ExpectRefusalAsync("has changed shelf before the call", () => Books.AddOnceAsync("plays"));
        }
    }

    [Fact]
    public async Task Work_that_ran_before_the_baseline_was_captured_again_is_refused()
    {
        await SetUpWithAsync("plays");
        await SetUpAsync(async () =>
        {
            await Books.StartAsync();
            await Books.AddAsync("for-all");
            await Books.CaptureBaselineAsync();
        });

        await ExpectRefusalAsync("on other data", () => SetUpWithAsync("plays"));
    }

    [Fact]
    public async Task Work_that_writes_to_another_fixture_is_refused()
    {
        await using var other = Tests.Create(() => new Library());

        await SetUpAsync(async () =>
        {
            await other.StartAsync();
            await other.AddAsync("own");
            await Books.AddOnceAsync("plays");
            await ExpectRefusalAsync("also changed the servers of Library", () => Books.OnceAsync("poems", _ => other.AddAsync("poems")));
        });
    }

    [Fact]
    public Task A_name_has_one_type_of_result_and_cannot_call_itself() => SetUpAsync(async () =>
    {
        await Books.AddOnceAsync("plays");

        await ExpectRefusalAsync("different names", () => Books.OnceAsync("plays", _ => Task.FromResult(1)));
        await ExpectRefusalAsync("calls itself", () => Books.OnceAsync("poems", _ => Books.AddOnceAsync("poems")));
    });

    [Fact]
    public async Task A_reset_in_a_test_keeps_the_work_that_the_test_has_called()
    {
        await Tests.RunAsync(async () =>
        {
            await Books.AddOnceAsync("schema");
            await Books.ExpectAsync("schema");
            await Books.ResetAsync();
            await Books.ExpectAsync("schema");
        });

        await Tests.RunAsync(() => Books.ExpectAsync());
    }

    [Fact]
    public async Task A_call_outside_of_classes_serves_all_tests_until_the_first_has_run()
    {
        await Books.AddOnceAsync("plays");
        await Books.AddAsync("poems");

        await Tests.RunAsync(() => Books.ExpectAsync("plays", "poems"));
        await (await SetUpWithAsync("plays")).RunAsync(() => Books.ExpectAsync("plays", "poems"));
        await ExpectRefusalAsync("Call it before the first test", () => Books.AddOnceAsync("late"));
    }

    [Fact]
    public async Task A_fresh_topology_gets_the_work_again()
    {
        await Tests.RunAsync(() => Books.AddOnceAsync("plays"));
        ((ITopologyFixture)Books).TestBed!.RequestReplacement("the test asks for it");

        await (await SetUpWithAsync("plays")).RunAsync(() => Books.ExpectAsync("plays"));
    }

    private static async Task ExpectRefusalAsync(string reason, Func<Task> callAsync) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<InvalidOperationException>(callAsync)).Message, StringComparison.Ordinal);

    private Task<ClassSeries<Library>> SetUpWithAsync(params string[] works) => SetUpAsync(async () =>
    {
        foreach (var work in works)
        {
            await Books.AddOnceAsync(work);
        }
    });

    private async Task<ClassSeries<Library>> SetUpAsync(Func<Task> setUpAsync)
    {
        var series = new ClassSeries<Library>(Tests, "BookTests");
        await series.SetUpAsync(setUpAsync);
        return series;
    }
}
