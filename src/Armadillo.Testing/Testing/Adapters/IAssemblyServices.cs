using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing;

/// <summary>Adds services that the test classes and fixtures of an assembly may ask for. Named in the assembly attribute.</summary>
public interface IAssemblyServices
{
    /// <summary>Adds services. They live until the last test of the assembly has ended.</summary>
    void ConfigureServices(IServiceCollection services);
}
