using JasperFx.Events.Daemon;
using JasperFx.Events.Projections;
using Marten;

namespace Armadillo.Testing.FrameworkShop;

/// <summary>Appends an event, which the daemon projects. The table of the receipts is created at first use.</summary>
public sealed class MartenShop : IShop
{
    public void Configure(WebApplicationBuilder builder, string database, string? bus) => builder.Services.AddMarten(options =>
    {
        options.Connection(database);
        options.Projections.Snapshot<OrderView>(SnapshotLifecycle.Async);
    }).UseLightweightSessions().AddAsyncDaemon(DaemonMode.Solo);

    public async Task PlaceAsync(string product, IServiceProvider services)
    {
        var session = services.GetRequiredService<IDocumentSession>();
        session.Events.StartStream<OrderView>(new OrderAccepted(product));
        session.Store(new Receipt(Guid.NewGuid()));
        await session.SaveChangesAsync();
    }

    public Task<IReadOnlyList<string>> ListAsync(IServiceProvider services) =>
        Marten.QueryableExtensions.ToListAsync(
            services.GetRequiredService<IQuerySession>().Query<OrderView>().Select(order => order.Product));
}

public sealed record Receipt(Guid Id);

public sealed partial class OrderView
{
    public Guid Id { get; set; }

    public string Product { get; set; } = "";

    public void Apply(OrderAccepted accepted) => Product = accepted.Product;
}
