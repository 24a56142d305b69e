using FailoverTests;
using Microsoft.Extensions.DependencyInjection;

[assembly: ArmadilloTests(Services = typeof(TestServices))]

namespace FailoverTests;

/// <summary>Adds the attribute that the shared test class needs in NUnit.</summary>
[TopologyTests]
public sealed partial class FailoverTests;

/// <summary>Services that test classes may ask for in addition to their fixtures.</summary>
public sealed class TestServices : IAssemblyServices
{
    public void ConfigureServices(IServiceCollection services) => services.AddScoped<TestOutput>();
}
