using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Postgres.Tests.FailurePoints;

/// <summary>An application that runs jobs as its background work.</summary>
internal sealed class WorkerHost(IHost host, ChannelWriter<Action> jobs) : IAsyncDisposable
{
    public static async Task<WorkerHost> StartAsync(string connectionString)
    {
        var jobs = Channel.CreateUnbounded<Action>();
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration["Database"] = connectionString;
        builder.Services.AddHostedService(_ => new Worker(jobs));
        var host = builder.Build();
        await host.StartAsync();
        return new WorkerHost(host, jobs);
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }

    public async Task RunAsync(Func<Task> job)
    {
        var started = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        await jobs.WriteAsync(() => started.SetResult(job()));
        await started.Task.Unwrap();
    }

    private sealed class Worker(ChannelReader<Action> jobs) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await foreach (var job in jobs.ReadAllAsync(stoppingToken))
            {
                job();
            }
        }
    }
}
