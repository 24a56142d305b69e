using Armadillo.Testing.Adapters;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Isolation;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Runs;

/// <summary>A registered service can ask for whatever the constructor of a test class can.</summary>
public sealed class ServiceTests : IAsyncDisposable, IAsyncLifetime
{
    private readonly AssemblyRun _run = new(static _ => { }, configure: static services => services
        .AddSingleton<Calendar>().AddScoped<Porter>().AddScoped<Tour>().AddSingleton<Statue>());

    private readonly Hotel _hotel;
    private readonly List<TestScope> _scopes = [];

    public ServiceTests()
    {
        using var entered = _run.Enter();
        _hotel = new Hotel();
    }

    [Theory]
    [InlineData(typeof(Room))]
    [InlineData(typeof(Topology))]
    [InlineData(typeof(Instance))]
    [InlineData(typeof(Hotel))]
    [InlineData(typeof(IFaults))]
    [InlineData(typeof(ITestRun))]
    [InlineData(typeof(FailurePointSet))]
    [InlineData(typeof(Calendar))]
    [InlineData(typeof(Porter))]
    public async Task A_service_gets_the_same_object_as_its_test(Type type)
    {
        var service = typeof(Holder<>).MakeGenericType(type);
        var scope = await BeginAsync(service);

        var holder = (IHolder)scope.Resolve(service);

        Assert.Same(scope.Resolve(type), holder.Value);
        Assert.Same(holder, scope.Resolve(service));
    }

    [Fact]
    public async Task Every_form_of_registration_gets_the_resource_of_its_own_test()
    {
        foreach (var name in (string[])["first", "second"])
        {
            var scope = await BeginAsync(typeof(Reception), name);
            scope.Enter();
            var reception = (Reception)scope.Resolve(typeof(Reception));
            using (var own = _hotel.Services.CreateScope())
            {
                Room[] rooms = [.. reception.Rooms, own.ServiceProvider.GetRequiredService<Guest>().Room];

                Assert.Equal(Enumerable.Repeat($"room of {name}", 7), rooms.Select(room => room.Name));
            }

            Assert.Equal(DayOfWeek.Friday, reception.Day);
            await EndAsync(scope);
        }
    }

    [Fact]
    public async Task A_factory_gets_a_resource_that_no_constructor_has_announced()
    {
        var scope = await BeginAsync(typeof(Booking));
        var room = ((Booking)scope.Resolve(typeof(Booking))).Room;

        Assert.Same(room, scope.Resolve(typeof(Room)));
        await EndAsync(scope);
        Assert.Equal(["released"], room.History);
    }

    [Fact]
    public async Task Services_are_disposed_before_their_resource_and_take_nothing_of_the_test_with_them()
    {
        var scope = await BeginAsync(typeof(Holder<Porter>));
        var room = ((Holder<Porter>)scope.Resolve(typeof(Holder<Porter>))).Value.Guest.Room;
        scope.Resolve(typeof(Holder<Topology>));

        await EndAsync(scope);

        Assert.Equal(["left", "released"], room.History);
        Assert.Equal(InstanceState.Running, _hotel.Server.State);
    }

    [Theory]
    [InlineData(typeof(Guest), true)]
    [InlineData(typeof(Porter), true)]
    [InlineData(typeof(Pair<Room, Booking>), false)]
    [InlineData(typeof(Pair<Guest, IFaults>), false)]
    [InlineData(typeof(Pair<Guest, Holder<Instance>>), false)]
    [InlineData(typeof(Pair<Room, Owner>), false)]
    public async Task The_needs_of_its_services_decide_whether_a_test_shares_the_servers(Type service, bool isShared) =>
        Assert.Equal(isShared, (await BeginAsync(service)).Leases.All[0].IsShared);

    [Fact]
    public async Task A_class_that_asks_for_a_resource_itself_shares_the_servers_in_spite_of_a_factory()
    {
        var scope = await _run.BeginAsync(new FakeTest("test"), typeof(Pair<Room, Booking>), [_hotel], []);
        _scopes.Add(scope);

        Assert.True(scope.Leases.All[0].IsShared);
    }

    [Theory]
    [InlineData(typeof(Register), "Register asks for Room", "it is a singleton", "Register Register with AddScoped")]
    [InlineData(typeof(Archive), "Guest asks for Room", "for the singleton Archive", "Register Archive with AddScoped")]
    [InlineData(typeof(Captive), "Guest asks for Room", "for the singleton Captive", "Register Captive with AddScoped")]
    [InlineData(typeof(Statue), "Statue asks for Topology", "it is a singleton", "Register Statue with AddScoped")]
    [InlineData(typeof(Holder<Uri>), "Holder<Uri> asks for Uri", "Hotel and the services of the assembly do not provide", "register it")]
    public async Task A_service_that_cannot_be_created_is_named_with_the_reason(Type service, string request, string reason, string remedy)
    {
        var scope = await BeginAsync(service);
        scope.Enter();

        var message = Assert.Throws<TestServiceException>(() => scope.Resolve(service)).Message;

        Assert.All([request, reason, remedy], part => Assert.Contains(part, message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_singleton_has_the_servers_until_fresh_ones_replace_them()
    {
        var first = await BeginAsync(typeof(Owner), "first");
        Assert.Same(_hotel.Topology, ((Owner)first.Resolve(typeof(Owner))).Topology);
        await _hotel.Topology.RemoveInstanceAsync(_hotel.Server);
        await EndAsync(first);

        var second = await BeginAsync(typeof(Owner));

        var message = Assert.Throws<TestServiceException>(() => second.Resolve(typeof(Owner))).Message;
        Assert.Matches("The singleton Owner holds the Topology .*after first: .* was removed", message);
    }

    [Fact]
    public async Task A_scope_that_keeps_the_resource_of_a_test_fails_that_test()
    {
        var scope = await _run.BeginAsync(new FakeTest("test"), typeof(object), [_hotel], []);
        scope.Enter();
        using var kept = _hotel.Services.CreateScope();
        kept.ServiceProvider.GetRequiredService<Guest>();

        var problem = Assert.Single(await scope.EndAsync(TestOutcome.Passed, failure: null));

        Assert.Matches("^Guest asks for Room.*a scope that has outlived the test", problem.Message);
    }

    [Fact]
    public async Task The_users_own_registration_of_a_resource_wins_and_isolates_nothing()
    {
        using var entered = _run.Enter();
        await using var hostel = new Hostel();
        var scope = await _run.BeginAsync(new FakeTest("test"), typeof(Tuple<Guest>), [hostel], []);

        Assert.Equal("the dormitory", ((Guest)scope.Resolve(typeof(Guest))).Room.Name);
        Assert.False(scope.Leases.All[0].IsShared);
        await EndAsync(scope);
    }

    [Fact]
    public async Task A_circle_of_services_is_reported()
    {
        var scope = await BeginAsync(typeof(Hen));

        var message = Assert.Throws<InvalidOperationException>(() => scope.Resolve(typeof(Hen))).Message;

        Assert.EndsWith("Hen -> Egg -> Hen.", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fixture_that_only_a_service_asks_for_is_started_and_looked_after()
    {
        using var entered = _run.Enter();
        var scope = await _run.BeginAsync(new FakeTest("test"), typeof(Tuple<Tour>), [], []);
        _scopes.Add(scope);

        var tour = (Tour)scope.Resolve(typeof(Tour));

        Assert.Same(tour.Hotel.Topology, Assert.Single(scope.Leases.All).Topology);
    }

    Task IAsyncLifetime.InitializeAsync() => Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_scopes.ToList().Select(EndAsync));
        await _hotel.DisposeAsync();
        await _run.DisposeAsync();
    }

    private async Task<TestScope> BeginAsync(Type service, string name = "test")
    {
        var scope = await _run.BeginAsync(new FakeTest(name), typeof(Tuple<>).MakeGenericType(service), [_hotel], []);
        _scopes.Add(scope);
        return scope;
    }

    private async Task EndAsync(TestScope scope)
    {
        _scopes.Remove(scope);
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, failure: null));
    }

    private interface IHolder
    {
        object? Value { get; }
    }

    private sealed class Hotel() : ServerFixture("sleep", "1000")
    {
        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<ArmadilloOptions>(static options => options.Retention = Retention.Delete)
            .AddSingleton<ITestResourceFactory, Rooms>()
            .AddScoped(typeof(Holder<>))
            .AddTransient(typeof(Pair<,>))
            .AddTransient(typeof(Locator<>))
            .AddSingleton(static provider => new Captive(provider.CreateScope().ServiceProvider.GetRequiredService<Guest>()))
            .AddScoped<Guest>()
            .AddKeyedScoped<Guest>("late")
            .AddScoped(static provider => new Booking(provider.GetRequiredService<Room>()))
            .AddScoped<Reception>()
            .AddSingleton<Register>()
            .AddSingleton<Archive>()
            .AddSingleton<Owner>()
            .AddScoped<Hen>()
            .AddScoped<Egg>();
    }

    private sealed class Rooms : ITestResourceFactory
    {
        public Type Type => typeof(Room);

        public Task<object> CreateAsync(ITestRun test, CancellationToken cancellationToken) =>
            Task.FromResult<object>(new Room($"room of {test.Test.DisplayName}"));

        public Task ReleaseAsync(object resource, TestOutcome outcome)
        {
            ((Room)resource).History.Add("released");
            return Task.CompletedTask;
        }
    }

    private sealed record Room(string Name) : IDisposable
    {
        public List<string> History { get; } = [];

        public void Dispose() => History.Add("disposed");
    }

    private sealed record Guest(Room Room) : IDisposable
    {
        public void Dispose() => Room.History.Add("left");
    }

    private sealed class Reception(
        IEnumerable<Guest> guests,
        [FromKeyedServices("late")] Guest late,
        Booking booking,
        Holder<Room> holder,
        Locator<Room> locator,
        IServiceProvider provider,
        DayOfWeek? day = DayOfWeek.Friday)
    {
        public DayOfWeek? Day => day;

        public Room[] Rooms =>
            [guests.Single().Room, late.Room, booking.Room, holder.Value, locator.Value, provider.GetRequiredService<Room>()];
    }

    private sealed class Locator<T>(IServiceProvider provider)
    {
        public T Value => (T)provider.GetRequiredService(typeof(T));
    }

    private sealed record Captive(Guest Guest);

    private sealed class Hostel() : ServerFixture("sleep", "1000")
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.AddSingleton<ITestResourceFactory, Rooms>().AddSingleton(new Room("the dormitory")).AddScoped<Guest>();
    }

    private sealed record Holder<T>(T Value) : IHolder
    {
        object? IHolder.Value => Value;
    }

    private sealed record Pair<TFirst, TSecond>(TFirst First, TSecond Second);

    private sealed record Booking(Room Room);

    private sealed record Porter(Guest Guest);

    private sealed record Tour(Hotel Hotel);

    private sealed record Register(Room Room);

    private sealed record Archive(Guest Guest);

    private sealed record Owner(Topology Topology);

    private sealed record Statue(Topology Topology);

    private sealed record Hen(Room Room, Egg Egg);

    private sealed record Egg(Hen Hen);

    private sealed class Calendar;
}
