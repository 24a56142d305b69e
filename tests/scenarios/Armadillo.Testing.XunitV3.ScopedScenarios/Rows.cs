using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Armadillo.Testing.XunitV3.ScopedScenarios;

public sealed class RowsServer : ScenarioServer;

/// <summary>Each row of a theory is a separate test. xUnit still provides its own services.</summary>
public sealed class Rows(ITestOutputHelper output, ITestContextAccessor context, RowsServer fixture, IFailurePoints failurePoints) : IClassFixture<RowsServer>
{
    public static IEnumerable<TheoryDataRow<Uri>> RunTimeRows => [new(new Uri("http://row/one")), new(new Uri("http://row/two"))];

    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public Task Leaves_a_failure_point(string name) => LeaveAsync(name);

    /// <summary>xUnit enumerates these rows only at run time: one test case with two tests.</summary>
    [Theory]
    [MemberData(nameof(RunTimeRows), DisableDiscoveryEnumeration = true)]
    public Task Leaves_a_failure_point_in_rows_enumerated_at_run_time(Uri name) => LeaveAsync(name.Segments[1]);

    private async Task LeaveAsync(string name)
    {
        output.WriteLine($"row {name}");
        Check.True(context.Current.Test is not null);
        Check.Empty(await failurePoints.ListAsync(fixture.Server));
        await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");
        Check.True(name != "two", "on purpose");
    }
}

public sealed class DeclaredOnlyServer : ScenarioServer;

/// <summary>Declares the fixture but requests only one of its services.</summary>
public sealed class DeclaredOnly(IFailurePoints failurePoints) : IClassFixture<DeclaredOnlyServer>
{
    [Fact]
    public async Task Has_the_services_of_its_fixture() => Check.True(await failurePoints.AreAvailableAsync());
}

public sealed class AssemblyServer : ScenarioServer
{
    public static Uri? Address { get; private set; }

    /// <summary>It starts in every run, also in the one that asks for a pause and has nobody to end it.</summary>
    protected override void ConfigureServices(IServiceCollection services)
    {
        base.ConfigureServices(services);
        services.Configure<ArmadilloOptions>(options => options.PauseForDebugger = DebuggerPause.Never);
    }

    protected override async Task OnStartedAsync(CancellationToken cancellationToken)
    {
        await base.OnStartedAsync(cancellationToken);
        Address = Server.Instance.Endpoint;
    }
}

/// <summary>Knows the fixture of the assembly only by a static address.</summary>
public sealed class BehindAStaticAddress
{
    [Fact]
    public void Test() => Assert.NotNull(AssemblyServer.Address);
}

/// <summary>Uses a fixture that xUnit creates for the whole assembly.</summary>
public sealed class OfTheAssembly(AssemblyServer fixture, IFailurePoints failurePoints)
{
    [Fact]
    public async Task A_leaves_a_point() => await failurePoints.SetAsync(fixture.Server, "RocksDBCollection::removeFail1Always");

    [Fact]
    public async Task B_sees_none() => Check.Empty(await failurePoints.ListAsync(fixture.Server));
}
