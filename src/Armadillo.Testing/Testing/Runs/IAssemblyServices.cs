using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing;

/// <summary>Adds services that the test classes and fixtures of an assembly may ask for. Named in the assembly attribute.</summary>
/// <remarks>
/// Name the class as in <c>[assembly: ArmadilloTestFramework(Services = typeof(MyServices))]</c>. If it calls <c>AddLogging</c>, the log
/// also receives the events of all fixtures.
/// </remarks>
public interface IAssemblyServices
{
    /// <summary>Adds services. They live until the last test of the assembly has ended.</summary>
    void ConfigureServices(IServiceCollection services);
}
