using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>Sweeps the requests that the tests of a run send. The setting <see cref="ArmadilloOptions.Sweep"/> turns it on.</summary>
internal interface ISuiteSweep
{
    /// <exception cref="ConfigurationException">The file of accepted findings cannot be used.</exception>
    void BeginTest(TestScope scope, TestIdentity test);

    /// <summary>Returns why a running test may fail because of the replays so far; null when they cannot be the cause.</summary>
    string? FindReasonToIgnoreFailure(TestScope scope);

    /// <summary>Sweeps the requests of a test, before its servers are reset.</summary>
    Task EndTestAsync(TestScope scope, bool hasFailed, Problems problems);

    /// <summary>Publishes the report.</summary>
    Task EndRunAsync(Problems problems);
}

/// <summary>Loads the implementation of <see cref="ISuiteSweep"/>. Every adapter brings its package.</summary>
internal static class SuiteSweeps
{
    private const string TypeName = "Armadillo.Testing.Sweeps.Suites.SuiteSweeper, Armadillo.Testing.Sweeps";

    public static ISuiteSweep Create(AssemblyRun run, ArmadilloOptions options) =>
        (ISuiteSweep)Activator.CreateInstance(Type.GetType(TypeName, throwOnError: true)!, run, options)!;
}
