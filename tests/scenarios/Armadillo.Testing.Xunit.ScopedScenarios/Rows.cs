using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Scenarios;
using Xunit;
using Xunit.Abstractions;

namespace Armadillo.Testing.Xunit.ScopedScenarios;

public sealed class RowsServer : ScenarioServer;

/// <summary>Each row of a theory is a separate test. xUnit still provides its own services.</summary>
public sealed class Rows(ITestOutputHelper output, RowsServer fixture, IFailurePoints failurePoints) : IClassFixture<RowsServer>
{
    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public async Task Leaves_a_failure_point(string name)
    {
        output.WriteLine($"row {name}");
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
