using System.ComponentModel;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing;

/// <summary>
/// Something that an application under test needs to run, for example a migration of its database. Kits implement it; <see cref="ApplicationFixture{TProgram}"/>
/// takes any number of one kind.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IApplicationDependency
{
    /// <summary>Returns the servers that provide all of these.</summary>
    /// <param name="dependencies">All dependencies of the application, this one included.</param>
    /// <exception cref="SpecException">They do not belong together.</exception>
    IApplicationBackend CreateBackend(IReadOnlyList<IApplicationDependency> dependencies);
}

/// <summary>The servers that an application under test uses. Kits implement it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IApplicationBackend
{
    /// <summary>Registers the services of the kit.</summary>
    void AddServices(IServiceCollection services);

    /// <summary>Returns the spec of the servers, with all configured values.</summary>
    ITopologySpec CreateSpec(IServiceProvider services);

    /// <summary>
    /// Creates what belongs to the application on the running servers. The kit's baseline resets it after each test.
    /// </summary>
    /// <param name="services">The service container of the topology.</param>
    /// <param name="application">The application.</param>
    /// <param name="restartApplicationAsync">Restarts the application, for a cleanup that had to close its connections.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Variables for the application.</returns>
    Task<IReadOnlyDictionary<string, string>> PrepareAsync(
        IServiceProvider services, IApplicationInfo application, Func<CancellationToken, Task> restartApplicationAsync, CancellationToken cancellationToken);
}

/// <summary>What a kit needs to know about a .NET application under test.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IApplicationInfo
{
    /// <summary>Name of its assembly.</summary>
    string Name { get; }

    /// <summary>Returns the names of connection strings that its settings contain or its code asks for.</summary>
    /// <param name="isForBackend">Whether a configured value is one for the kit's kind of server. Those for other kinds are left out.</param>
    IReadOnlyList<string> FindConnectionStrings(Func<string, bool> isForBackend);
}
