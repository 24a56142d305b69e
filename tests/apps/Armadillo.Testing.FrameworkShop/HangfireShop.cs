using Hangfire;
using Hangfire.PostgreSql;

namespace Armadillo.Testing.FrameworkShop;

/// <summary>Stores the order in a background job.</summary>
public sealed class HangfireShop : IShop
{
    public void Configure(WebApplicationBuilder builder, string database, string? bus) => builder.Services
        .AddHangfire(options => options.UsePostgreSqlStorage(storage => storage.UseNpgsqlConnection(database)))
        .AddHangfireServer(server => server.WorkerCount = 2);

    public Task PlaceAsync(string product, IServiceProvider services)
    {
        services.GetRequiredService<IBackgroundJobClient>().Enqueue<OrderTable>(orders => orders.AddAsync(product));
        return Task.CompletedTask;
    }
}
