using System.Text;
using Armadillo.Testing.Ownership;
using Armadillo.Testing.Scenarios;
using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.Tests.Ownership;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Level1;

/// <summary>What an equal fixture gets, with inference, from the <c>OnStartedAsync</c> of the first one.</summary>
public sealed class FixtureObjectTests
{
    [Fact]
    public Task A_changed_helper_stays_with_its_fixture() => CheckAsync<WithHelper>(sharesServers: false, fixture => fixture.Mailer);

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
    public Task A_seeded_key_is_copied_into_the_entity_of_each_fixture() => CheckAsync<WithEntity>(sharesServers: true, fixture =>
    {
        Assert.Equal([1, 2, 3], [fixture.Ann.Id, fixture.Others[0].Id, fixture.Pair.Customer.Id]);
        Assert.Same(fixture.Order, Assert.Single(fixture.Ann.Orders));
        Assert.Same(fixture.Ann, fixture.Order!.Customer);
        return fixture.Ann;
    });

    [Fact]
    public Task Classes_with_a_seeded_key_keep_their_own_servers_if_the_data_is_not_reset() =>
        CheckAsync<WithSharedData>(sharesServers: false, fixture => fixture.Ann);

    [Fact]
    public async Task So_do_they_if_only_one_of_the_servers_is_reset()
    {
        await using var tests = new TestSeries<BesideCache>(() => new(), Library.CreateRun(InferenceMode.On, warn: _ => { }));
        await using var second = tests.Create(() => new());

        await tests.RunAsync(() => Task.Run(() => Assert.NotSame(tests.Fixture.Topology, second.Topology)), [tests.Fixture, second]);
    }

    [Fact]
    public Task A_service_beside_a_seeded_key_calls_the_fake_of_its_own_fixture() => CheckAsync<WithService>(sharesServers: true, fixture =>
    {
        var count = fixture.Fakes.Counter.Count;
        fixture.Service!.Send();
        Assert.Equal(count + 1, fixture.Fakes.Counter.Count);
        return fixture.Service;
    });

    [Fact]
    public Task A_list_that_a_fake_has_replaced_may_be_static_and_is_not_cloned() =>
        CheckAsync<WithClearedFake>(sharesServers: false, fixture => fixture.Mailer.Sent);

    [Fact]
    public Task Nor_is_a_fake_that_is_assigned_beside_a_seeded_key() =>
        CheckAsync<WithKeyAnd<Mailer>>(sharesServers: false, fixture => fixture.Value!.Sent);

    [Fact]
    public Task A_new_byte_array_in_a_struct_is_cloned() => CheckAsync<WithNewObjects>(sharesServers: true, fixture =>
    {
        Assert.Equal([4, 5], fixture.Token.Bytes);
        return fixture.Token.Bytes;
    });

    [Fact]
    public Task Changed_bytes_are_copied_into_the_array_of_each_fixture() => CheckAsync<WithNewObjects>(sharesServers: true, fixture =>
    {
        Assert.Equal([0, 2], fixture.Ann.Photo);
        Assert.Same(Profile.Admin, fixture.Ann.Role);
        return fixture.Ann.Photo;
    });

    [Fact]
    public Task A_disposable_object_beside_a_seeded_key_stays_with_its_fixture() =>
        CheckAsync<WithKeyAnd<Helper>>(sharesServers: false, fixture => fixture.Value);

    [Fact]
    public Task So_does_an_object_of_unknown_content() =>
        CheckAsync<WithKeyAnd<TaskCompletionSource>>(sharesServers: false, fixture => fixture.Value);

    [Fact]
    public Task So_does_a_mutable_text() => CheckAsync<WithKeyAnd<StringBuilder>>(sharesServers: false, fixture => fixture.Value);

    [Fact]
    public Task So_does_a_delegate() => CheckAsync<WithKeyAnd<Notifier>>(sharesServers: false, fixture => fixture.Value);

    [Fact]
    public async Task A_later_fixture_gets_what_the_seed_has_left_in_a_counter_and_a_service_that_uses_its_own()
    {
        await using var tests = new TestSeries<WithCounter>(() => new(), Library.CreateRun(InferenceMode.On));
        await using var first = tests.Create(() => new());
        await tests.RunAsync(() => Task.Run(() => first.Service!.Send()), [first]);
        await using var second = tests.Create(() => new());

        await tests.RunAsync(() => Task.Run(() => second.Service!.Send()), [second]);

        Assert.Same(first.Topology, second.Topology);
        Assert.Equal([2, 2], [first.Counter.Count, second.Counter.Count]);
    }

    [Fact]
    public Task A_counter_that_assigned_code_uses_stays_with_its_fixture() =>
        CheckAsync<WithCountingCode>(sharesServers: false, fixture => fixture.Counter);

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

    private sealed class Customer
    {
        public int Id { get; set; }

        public ICollection<Order> Orders { get; } = new HashSet<Order>();
    }

    private sealed record Order(Customer Customer);

    private sealed class WithEntity : Library
    {
        public Customer Ann { get; } = new();

        public Customer[] Others { get; } = [new()];

        public (Customer Customer, int Rank) Pair { get; } = (new(), 1);

        public Order? Order { get; private set; }

        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            (Ann.Id, Others[0].Id, Pair.Customer.Id) = (1, 2, 3);
            Ann.Orders.Add(Order = new Order(Ann));
            return Task.CompletedTask;
        }
    }

    private sealed class WithSharedData : Library
    {
        public Customer Ann { get; } = new();

        public override bool TestsShareData => true;

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Task.FromResult(Ann.Id = 1);
    }

    private sealed class BesideCache() : SystemFixture(new ShelfSpec(), new ServerSpec("sleep", "600") { Name = "cache" })
    {
        public Customer Ann { get; } = new();

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.Sharing = TopologySharing.EqualSpecs);

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Task.FromResult(Ann.Id = 1);
    }

    private sealed class Counter
    {
        public int Count { get; set; }
    }

    private sealed class CountingService(Counter counter)
    {
        public void Send() => counter.Count++;
    }

    private sealed class WithCounter : Library
    {
        public Counter Counter { get; } = new();

        public CountingService? Service { get; private set; }

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.PoolSize = 1);

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Task.Run((Service = new CountingService(Counter)).Send, cancellationToken);
    }

    private sealed class WithCountingCode : Library
    {
        public Counter Counter { get; } = new();

        public Action? Send { get; private set; }

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Task.Run(Send = new CountingService(Counter).Send, cancellationToken);
    }

    private sealed class Mailer
    {
        public List<string> Sent { get; set; } = [];
    }

    private sealed record Fakes(Counter Counter);

    private sealed class WithService : Library
    {
        public Customer Ann { get; } = new();

        public Fakes Fakes { get; } = new(new Counter());

        public CountingService? Service { get; private set; }

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Task.FromResult((Ann.Id, Service) = (1, new CountingService(Fakes.Counter)));
    }

    private sealed class WithClearedFake : Library
    {
        public Mailer Mailer { get; } = new() { Sent = ["ann"] };

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Task.FromResult(Mailer.Sent = []);
    }

    private sealed record Role(string Name);

    private sealed class Profile
    {
        public static Role Admin { get; } = new("admin");

        public Role? Role { get; set; }

        public byte[] Photo { get; } = new byte[2];
    }

    private sealed class WithNewObjects : Library
    {
        public Profile Ann { get; } = new();

        public (int Id, byte[] Bytes) Token { get; private set; }

        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            (Ann.Role, Ann.Photo[1]) = (Profile.Admin, 2);
            Token = (1, [4, 5]);
            return Task.CompletedTask;
        }
    }

    private sealed class Helper : IDisposable
    {
        public void Dispose()
        {
        }
    }

    private sealed class Notifier
    {
        public Action Send { get; } = new CountingService(new Counter()).Send;
    }

    private sealed class WithKeyAnd<T> : Library
        where T : class, new()
    {
        public Customer Ann { get; } = new();

        public T? Value { get; private set; }

        protected override Task OnStartedAsync(CancellationToken cancellationToken) => Task.FromResult((Ann.Id, Value) = (1, new T()));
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
