using Armadillo.Testing.Ownership;
using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.Tests.Ownership;

namespace Armadillo.Testing.Tests.Level1;

/// <summary>What an equal fixture gets, with inference, from the <c>OnStartedAsync</c> of the first one.</summary>
public sealed class FixtureObjectTests
{
    [Fact]
    public Task A_changed_helper_stays_with_its_fixture() => CheckAsync<WithHelper>(sharesServers: false, fixture => fixture.Mailer);

    [Fact]
    public async Task A_failed_test_is_told_that_its_class_has_its_own_servers()
    {
        await using var tests = new TestSeries<WithHelper>(() => new(), Library.CreateRun(InferenceMode.On, warn: _ => { }));
        await using var first = tests.Create(() => new());
        await tests.RunAsync(() => Task.CompletedTask, [first, tests.Fixture]);

        var output = await tests.RunFailingAsync(() => throw new InvalidOperationException("on purpose"));

        Assert.Matches("own servers, because WithHelper.OnStartedAsync changes.*AssemblyWideFixture", output);
    }

    [Fact]
    public Task So_does_a_changed_item_of_a_list() => CheckAsync<WithList>(sharesServers: false, fixture => fixture.Mailers[0]);

    [Fact]
    public Task So_does_an_assigned_object_that_the_fixture_disposes() =>
        CheckAsync<WithStream>(sharesServers: false, fixture => fixture.Stream);

    [Fact]
    public Task A_callback_into_the_fixture_is_shared_with_a_warning() => CheckWarningAsync<WithCallback>(fixture => fixture.Send);

    [Fact]
    public Task So_is_an_assigned_fake_that_has_a_list_of_the_fixture() => CheckWarningAsync<WithFake>(fixture => fixture.Mailer);

    [Fact]
    public Task So_is_an_assigned_object_that_has_a_disposable_fixture() => CheckWarningAsync<WithRepository>(fixture => fixture.Books);

    [Fact]
    public Task Seeded_items_are_copied_into_the_list_of_each_fixture() => CheckAsync<WithRecords>(sharesServers: true, fixture =>
    {
        Assert.Equal("ann", Assert.Single(fixture.Users).Name);
        return fixture.Users;
    });

    [Fact]
    public async Task Assigned_properties_are_copied_to_equal_fixtures_also_after_a_crash()
    {
        await using var tests = new TestSeries<Stateful>(() => new(), Library.CreateRun(InferenceMode.On));
        var first = tests.Fixture;
        await using var second = tests.Create(() => new());
        await tests.RunAsync(() => Task.Run(() => Assert.Equal("client of 1", second.Client)), [first, second]);
        Assert.Same(first.Topology, second.Topology);

        await tests.TryRunFailingAsync(async () =>
        {
            await first.Topology.Instances[0].SignalAsync(ProcessSignal.Kill);
            await first.Topology.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token));
        });

        await tests.RunAsync(() => Task.Run(() => Assert.Equal(("client of 2", "client of 2"), (first.Client, second.Client))), [second]);
    }

    private static async Task CheckAsync<TFixture>(bool sharesServers, Func<TFixture, object?> getObject)
        where TFixture : Library, new()
    {
        var warnings = new List<string>();
        await using var tests = new TestSeries<TFixture>(() => new(), Library.CreateRun(InferenceMode.On, warnings.Add));
        await using var second = tests.Create(() => new());

        var (_, problems) = await tests.TryRunAsync(
            () => Task.Run(() => Assert.Equal(sharesServers, tests.Fixture.Topology == second.Topology)), [tests.Fixture, second]);

        Assert.Empty(problems);
        Assert.All([tests.Fixture, second], fixture => Assert.NotNull(getObject(fixture)));
        Assert.NotSame(getObject(tests.Fixture), getObject(second));
        Assert.Equal(sharesServers ? 0 : 1, warnings.Count(line => line.Contains("starts its own servers", StringComparison.Ordinal)));
    }

    private static async Task CheckWarningAsync<TFixture>(Func<TFixture, object?> getObject)
        where TFixture : Library, new()
    {
        var warnings = new List<string>();
        await using var tests = new TestSeries<TFixture>(() => new(), Library.CreateRun(InferenceMode.On, warnings.Add));
        await using var second = tests.Create(() => new());

        var (_, problems) = await tests.TryRunAsync(
            () => Task.Run(() => Assert.Same(tests.Fixture.Topology, second.Topology)), [tests.Fixture, second]);

        Assert.Empty(problems);
        Assert.Same(getObject(tests.Fixture), getObject(second));
        Assert.Contains("refers to the fixture of the first class", Assert.Single(warnings), StringComparison.Ordinal);
    }

    private sealed class Stateful : Library
    {
        private static int _starts;

        public string? Client { get; private set; }

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Task.FromResult(Client = $"client of {++_starts}");
    }

    private sealed record Repository(Library Fixture);

    private sealed class WithRepository : Library, IAsyncLifetime
    {
        public Repository? Books { get; private set; }

        public Task InitializeAsync() => Task.CompletedTask;

        Task IAsyncLifetime.DisposeAsync() => Task.CompletedTask;

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Task.FromResult(Books = new Repository(this));
    }

    private sealed record User(Guid Id, string Name, List<string> Roles);

    private sealed class Mailer
    {
        public List<string> Sent { get; init; } = [];
    }

    private sealed class WithHelper : Library
    {
        public Mailer Mailer { get; } = new();

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Task.Run(() => Mailer.Sent.Add("ann"), cancellationToken);
    }

    private sealed class WithCallback : Library
    {
        private readonly List<string> _calls = [];

        public Action<string>? Send { get; private set; }

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Task.FromResult(Send = text => _calls.Add(text));
    }

    private sealed class WithFake : Library
    {
        private readonly List<string> _calls = [];

        public Mailer? Mailer { get; private set; }

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Task.FromResult(Mailer = new() { Sent = _calls });
    }

    private sealed class WithList : Library
    {
        public List<Mailer> Mailers { get; } = [new()];

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Task.Run(() => Mailers[0].Sent.Add("ann"), cancellationToken);
    }

    private sealed class WithRecords : Library
    {
        public List<User> Users { get; } = [];

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Task.Run(() => Users.Add(new User(Guid.NewGuid(), "ann", ["admin"])), cancellationToken);
    }

    private sealed class WithStream : Library, IAsyncLifetime
    {
        public MemoryStream? Stream { get; private set; }

        public Task InitializeAsync() => Task.CompletedTask;

        Task IAsyncLifetime.DisposeAsync() => Stream!.DisposeAsync().AsTask();

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Task.FromResult(Stream = new MemoryStream());
    }
}
