using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>Servers that one test starts and resets itself.</summary>
internal sealed class TestSystem(params ITopologySpec[] servers) : SystemFixture(servers)
{
    public string ConnectionString => Topology.Instances[0].Access["connectionString"];

    public bool VerifyReset { get; init; }

    public static async Task<TestSystem> CreateAsync(ITopologySpec server, bool verifyReset = false)
    {
        var system = new TestSystem(server) { VerifyReset = verifyReset };
        await system.StartAsync();
        return system;
    }

    /// <summary>Starts an application in the test process that has the address of the first server, and captures the baseline.</summary>
    public async Task<IHost> StartApplicationAsync(Action<IServiceCollection>? configure = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "Shop" });
        builder.Configuration["Server"] = ConnectionString;
        configure?.Invoke(builder.Services);
        var host = builder.Build();
        await host.StartAsync();
        await CaptureBaselineAsync();
        return host;
    }

    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.VerifyReset = VerifyReset);
}

/// <summary>Work that goes on in the background until it is disposed.</summary>
internal sealed class BackgroundLoop : IAsyncDisposable
{
    /// <summary>The steps of a job that outlasts a quiet period plus the two seconds after which a repetition is a heartbeat.</summary>
    public const int JobSteps = 24;

    /// <summary>A second longer than the pause between steps, so that a stalled machine does not look like a finished worker.</summary>
    public static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(1.2);

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _loop;

    /// <param name="stepAsync">One step; the pause between two is the input of the test.</param>
    /// <param name="count">How many steps there are.</param>
    public BackgroundLoop(Func<int, Task> stepAsync, int count = int.MaxValue) => _loop = Task.Run(async () =>
    {
        for (var step = 0; step < count && !_stop.IsCancellationRequested; step++)
        {
            await stepAsync(step);
            await Task.Delay(TimeSpan.FromMilliseconds(200));
        }
    });

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loop;
        _stop.Dispose();
    }
}
