using System.Collections.Concurrent;
using Quartz;

namespace Armadillo.Testing.FrameworkShop;

/// <summary>Stores the waiting orders in a job that runs every second.</summary>
public sealed class QuartzShop : IShop
{
    public void Configure(WebApplicationBuilder builder, string database, string? bus)
    {
        builder.Services.AddSingleton<ConcurrentQueue<string>>();
        builder.Services.AddQuartz(quartz =>
        {
            quartz.UsePersistentStore(store =>
            {
                store.UsePostgres(database);
                store.ProvisionSchema();
            });
            quartz.ScheduleJob<StoreOrdersJob>(trigger => trigger.WithIdentity("orders").WithCronSchedule("* * * * * ?"));
        });
        builder.Services.AddQuartzHostedService();
    }

    public Task PlaceAsync(string product, IServiceProvider services)
    {
        services.GetRequiredService<ConcurrentQueue<string>>().Enqueue(product);
        return Task.CompletedTask;
    }
}

[DisallowConcurrentExecution]
public sealed class StoreOrdersJob(ConcurrentQueue<string> waiting, OrderTable orders) : IJob
{
    public async ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken = default)
    {
        while (waiting.TryDequeue(out var product))
        {
            await orders.AddAsync(product);
        }
    }
}
