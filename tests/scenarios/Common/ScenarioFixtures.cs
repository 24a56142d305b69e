using Armadillo.Testing.ArangoDb;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Scenarios;

/// <summary>An emulated single server with failure points, below the directory that the outer suite inspects.</summary>
public abstract class ScenarioServer : SingleServerFixture
{
    protected virtual string RootName => GetType().Name;

    protected override SingleServerSpec Configure(SingleServerSpec spec) => spec with
    {
        Arangod = Arangod.Emulator(),
    };

    protected override void ConfigureServices(IServiceCollection services)
    {
        ScenarioRoot.UseWithOwnServers(services, RootName);
        services.Configure<TestOptions>(Configure);
    }

    protected virtual void Configure(TestOptions options)
    {
    }
}

/// <summary>An emulated agency of one.</summary>
public sealed class ScenarioAgency : AgencyFixture
{
    protected override AgencySpec Configure(AgencySpec spec) => spec with { Arangod = Arangod.Emulator(), Agents = 1 };

    protected override void ConfigureServices(IServiceCollection services)
    {
        ScenarioRoot.UseWithOwnServers(services, nameof(ScenarioAgency));
        services.AddScoped<ScopedService>().AddScoped<Clerk>();
    }
}

/// <summary>A scoped service of a fixture: one for each test.</summary>
public sealed class ScopedService : IDisposable
{
    public bool IsDisposed { get; private set; }

    public void Dispose() => IsDisposed = true;
}

/// <summary>A service that asks for a server, for its test, and for the output of its test framework.</summary>
public sealed class Clerk
{
#if NUNIT
    public Clerk(ArangoAgency agency, ITestRun run) => (Agency, Run) = (agency, run);
#elif TUNIT
    public Clerk(ArangoAgency agency, ITestRun run, TestContext context)
    {
        (Agency, Run) = (agency, run);
        context.Output.WriteLine("the clerk has begun");
    }
#else
#if TOPOLOGY_TESTS
    public Clerk(ArangoAgency agency, ITestRun run, TestContext output)
#elif XUNIT_V3
    public Clerk(ArangoAgency agency, ITestRun run, global::Xunit.ITestOutputHelper output)
#else
    public Clerk(ArangoAgency agency, ITestRun run, global::Xunit.Abstractions.ITestOutputHelper output)
#endif
    {
        (Agency, Run) = (agency, run);
        output.WriteLine("the clerk has begun");
    }
#endif

    public ArangoAgency Agency { get; }

    public ITestRun Run { get; }
}

/// <summary>A service of the assembly.</summary>
public sealed record Greeting(string Text);

/// <summary>A service that nobody registers.</summary>
public interface IUnknownService;

/// <summary>The assembly's services, set as Services of the adapter's assembly attribute.</summary>
public sealed class ScenarioServices : IAssemblyServices
{
    /// <summary>The minimum of the thread pool before the framework creates the first fixture.</summary>
    public static int MinimumThreads { get; private set; }

    public void ConfigureServices(IServiceCollection services)
    {
        ThreadPool.GetMinThreads(out var workers, out _);
        MinimumThreads = workers;
        services.AddSingleton(new Greeting("hello from the assembly"));
        services.AddLogging(logging => logging.AddProvider(new AlwaysEnabledLogger()));
    }
}

/// <summary>A logger of the assembly, which its fixtures use, too.</summary>
internal sealed class AlwaysEnabledLogger : ILoggerProvider, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
    }

    public void Dispose()
    {
    }
}
