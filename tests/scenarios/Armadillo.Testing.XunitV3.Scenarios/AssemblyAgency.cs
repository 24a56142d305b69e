using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Xunit.Scenarios;
using Microsoft.Extensions.DependencyInjection;

[assembly: AssemblyFixture(typeof(Armadillo.Testing.XunitV3.Scenarios.AssemblyAgency))]

namespace Armadillo.Testing.XunitV3.Scenarios;

/// <summary>A fixture for all classes of the assembly, which xUnit supports since v3.</summary>
public sealed class AssemblyAgency : AgencyFixture
{
    protected override AgencySpec Configure(AgencySpec spec) => spec with { Arangod = Arangod.Emulator(), Agents = 1 };

    protected override void ConfigureServices(IServiceCollection services) => ScenarioRoot.Use(services, nameof(AssemblyAgency));
}

public sealed class OfTheAssemblyOne(AssemblyAgency fixture, ITestOutputHelper output)
{
    [Fact]
    public void Test() => output.WriteLine($"process {fixture.Agents[0].Instance.LastProcess}");
}

public sealed class OfTheAssemblyOther(AssemblyAgency fixture, ITestOutputHelper output)
{
    [Fact]
    public void Test() => output.WriteLine($"process {fixture.Agents[0].Instance.LastProcess}");
}
