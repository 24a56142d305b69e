using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Tests.TestBeds;

/// <summary>One cause of a failed start costs one start.</summary>
public sealed class FailedStartTests : IAsyncLifetime
{
    private static int _startCount;
    private static Func<Exception?> _fail = static () => null;

    private readonly TestSeries<Seeded> _tests = new(() => new Seeded("healthy"));

    public Task InitializeAsync()
    {
        _startCount = 0;
        _fail = static () => new InvalidOperationException("custmers");
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _tests.DisposeAsync();

    [Theory]
    [InlineData("servers")]
    [InlineData("data")]
    public async Task Equal_fixtures_fail_with_the_first_exception_and_another_one_starts(string failingPart)
    {
        var first = await StartAsAdapterAsync(failingPart);

        Assert.Contains("custmers", first?.Message, StringComparison.Ordinal);
        Assert.Same(first, await StartAsAdapterAsync(failingPart));
        Assert.Null(await StartAsAdapterAsync("healthy"));
        Assert.Same(first, await StartAsAdapterAsync(failingPart));
        Assert.Equal(1, _startCount);
    }

    [Theory]
    [InlineData(2, 5)]
    [InlineData(9, 3)]
    public async Task A_start_that_times_out_is_tried_three_times(int timeoutCount, int startCount)
    {
        _fail = () => _startCount <= timeoutCount ? new TimeoutException() : null;

        for (var number = 1; number <= 5; number++)
        {
            Assert.Equal(number > timeoutCount, await StartAsAdapterAsync("servers") is null);
        }

        Assert.Equal(startCount, _startCount);
    }

    [Fact]
    public async Task Code_that_tries_again_gets_a_new_start_and_its_success_counts_for_all()
    {
        await Assert.ThrowsAsync<TopologyStartException>(StartByHandAsync);
        _fail = static () => null;

        await StartByHandAsync();

        Assert.Null(await StartAsAdapterAsync("servers"));
    }

    [Fact]
    public async Task The_failed_start_of_a_test_counts_only_if_the_test_fails_with_it()
    {
        for (var number = 1; number <= 4; number++)
        {
            await _tests.RunAsync(() => Assert.ThrowsAsync<TopologyStartException>(StartByHandAsync));
        }

        Assert.Equal(4, _startCount);
        for (var number = 1; number <= 5; number++)
        {
            await _tests.RunFailingAsync(StartByHandAsync);
        }

        // A fixture of the same class has started, so the failure may be bad luck.
        Assert.Equal(4 + 3, _startCount);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 4)]
    public async Task The_failed_start_of_a_set_up_counts_only_if_none_of_its_tests_begins(bool runsTest, int startCount)
    {
        for (var number = 1; number <= 4; number++)
        {
            var series = new ClassSeries<Seeded>(_tests, $"Class{number}");
            await series.SetUpAsync(() => Assert.ThrowsAsync<TopologyStartException>(StartByHandAsync));
            if (runsTest)
            {
                await series.RunAsync(() => Task.CompletedTask);
            }

            await series.EndAsync();
        }

        Assert.Equal(startCount, _startCount);
    }

    [Theory]
    [InlineData("The Command Timeout expired before the operation completed.")]
    [InlineData("ERROR:  canceling statement due to statement timeout")]
    public async Task The_timeout_of_a_statement_may_be_bad_luck(string message)
    {
        _fail = () => _startCount == 1 ? new InvalidOperationException(message) : null;

        Assert.NotNull(await StartAsAdapterAsync("servers"));
        Assert.Null(await StartAsAdapterAsync("servers"));
    }

    private static Task CountAndFailAsync()
    {
        _startCount++;
        return _fail() is { } error ? Task.FromException(error) : Task.CompletedTask;
    }

    private async Task StartByHandAsync()
    {
        await using var fixture = _tests.Create(() => new Seeded("servers"));
        await fixture.StartAsync();
    }

    private async Task<Exception?> StartAsAdapterAsync(string failingPart)
    {
        await using var fixture = _tests.Create(() => new Seeded(failingPart));
        return await Record.ExceptionAsync(((ITopologyFixture)fixture).StartAsync);
    }

    private sealed record SeededSpec : ITopologySpec
    {
        public bool Fails { get; init; }

        public TopologySpec ToTopologySpec() => Shells.Topology(Shells.Shell("sleeper", "exec sleep 1000")) with
        {
            Seeds = Fails ? [new SeedStep("schema", static (_, _) => CountAndFailAsync())] : [],
        };
    }

    private sealed class Seeded(string failingPart) : TopologyFixture<SeededSpec>
    {
        protected override SeededSpec Configure(SeededSpec spec) => spec with { Fails = failingPart == "servers" };

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            failingPart == "data" ? CountAndFailAsync() : Task.CompletedTask;
    }
}
