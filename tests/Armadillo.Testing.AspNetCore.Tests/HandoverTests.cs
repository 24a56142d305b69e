using Armadillo.Testing.Adapters;
using Armadillo.Testing.NotesProgram;
using Armadillo.Testing.Tests;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.AspNetCore.Tests;

public sealed class HandoverTests
{
    [Theory]
    [InlineData(typeof(SeedsOnce), true)]
    [InlineData(typeof(SeedsAtEachStart), false)]
    [InlineData(typeof(WithTenant), false)]
    [InlineData(typeof(WithRandomSetting), false)]
    [InlineData(typeof(CountsStarts), false)]
    [InlineData(typeof(WithService), false)]
    [InlineData(typeof(WithoutSharing), false)]
    public async Task The_next_class_gets_a_new_application_and_the_data_of_a_first_start(Type fixture, bool takesOver)
    {
        await using var classes = new PooledClasses();
        var testClass = typeof(Tuple<>).MakeGenericType(fixture);
        var first = (SeedsAtEachStart)(await classes.BeginAsync(testClass))[0];
        var topology = first.Topology;
        await first.OnceAsync("plays", token => first.CreateClient().PostAsync("/notes/plays", null, token));
        await classes.EndAsync(first);

        var second = (SeedsAtEachStart)(await classes.BeginAsync(testClass))[0];

        Assert.Equal("seed startup", await second.ListAsync());
        Assert.Equal(takesOver, second.Topology == topology);
        await second.OnceAsync("plays", token => second.CreateClient().PostAsync("/notes/poems", null, token));
        await second.CreateClient().PostAsync("/notes/test", null);
        await second.ResetAsync();
        Assert.Equal("poems seed startup", await second.ListAsync());
    }

    [Fact]
    public async Task A_class_waits_for_a_full_pool()
    {
        var time = new WatchedTime();
        await using var classes = new PooledClasses(time.CreateRun());
        var first = await classes.BeginAsync<OnlyOne>();
        var topology = first.Topology;

        var second = classes.BeginAsync<OnlyOne>();
        await time.WaitBegun;
        await classes.EndAsync(first);

        Assert.Same(topology, (await second).Topology);
    }

    [Fact]
    public async Task A_full_pool_whose_classes_run_no_test_blocks_nobody()
    {
        var time = new WatchedTime();
        await using var classes = new PooledClasses(time.CreateRun());
        var first = await classes.BeginAsync<OnlyOne>();

        var second = classes.BeginAsync<OnlyOne>();
        (await time.WaitBegun).Invoke();

        Assert.NotSame(first.Topology, (await second).Topology);
    }

    private class SeedsAtEachStart() : WebFixture<Notes>(Notebook.Database)
    {
        public Task<string> ListAsync() => CreateClient().GetStringAsync("/notes");

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            CreateClient().PostAsync("/notes/seed", null, cancellationToken);
    }

    private class SeedsOnce : SeedsAtEachStart
    {
        public SeedsOnce() => Settings["SeedsOnce"] = "true";
    }

    private sealed class WithTenant : SeedsOnce
    {
        public Guid Tenant { get; } = Guid.NewGuid();
    }

    private sealed class WithRandomSetting : SeedsOnce
    {
        protected override void ConfigureWebHost(IWebHostBuilder builder) => builder.UseSetting("Key", $"{Guid.NewGuid()}");
    }

    private sealed class CountsStarts : SeedsOnce
    {
        private int _count;

        protected override void ConfigureWebHost(IWebHostBuilder builder) => Assert.Equal(1, ++_count);
    }

    private sealed class WithService : SeedsOnce
    {
        protected override void ConfigureFixtureServices(IServiceCollection services) =>
            services.AddSingleton(_ => Services.GetRequiredService<Notes>());
    }

    private sealed class WithoutSharing : SeedsOnce
    {
        protected override void ConfigureFixtureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.Sharing = TopologySharing.Fixture);
    }

    private sealed class OnlyOne : SeedsOnce
    {
        protected override void ConfigureFixtureServices(IServiceCollection services) => PooledClasses.UsePool(services, 1);
    }

    /// <summary>A clock that stands still until a test lets its first timer expire.</summary>
    private sealed class WatchedTime : TimeProvider
    {
        private readonly TaskCompletionSource<Action> _waitBegun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private long _ticks;

        /// <summary>Its result lets the timer expire.</summary>
        public Task<Action> WaitBegun => _waitBegun.Task.WaitAsync(TimeSpan.FromMinutes(2));

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public AssemblyRun CreateRun() => new(static _ => { }, configure: services => services.AddSingleton<TimeProvider>(this));

        public override long GetTimestamp() => Interlocked.Read(ref _ticks);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _waitBegun.TrySetResult(() =>
            {
                Interlocked.Add(ref _ticks, dueTime.Ticks);
                callback(state);
            });
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
    }
}
