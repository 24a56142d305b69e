using Wolverine;
using Wolverine.Postgresql;
using Wolverine.RabbitMQ;

namespace Armadillo.Testing.FrameworkShop;

/// <summary>Sends the order through a durable outbox, a queue and a durable inbox.</summary>
public sealed class WolverineShop : IShop
{
    public void Configure(WebApplicationBuilder builder, string database, string? bus) => builder.UseWolverine(options =>
    {
        options.ApplicationAssembly = typeof(WolverineShop).Assembly;
        options.Discovery.DisableConventionalDiscovery().IncludeType(typeof(PlaceOrderHandler));
        options.PersistMessagesWithPostgresql(database, "wolverine");
        options.UseRabbitMq(new Uri(bus!)).AutoProvision();
        options.PublishMessage<PlaceOrder>().ToRabbitQueue("orders").UseDurableOutbox();
        options.ListenToRabbitQueue("orders").UseDurableInbox();
    });

    public Task PlaceAsync(string product, IServiceProvider services) =>
        services.GetRequiredService<IMessageBus>().SendAsync(new PlaceOrder(product)).AsTask();
}

public static class PlaceOrderHandler
{
    public static Task Handle(PlaceOrder order, OrderTable orders) => orders.AddAsync(order.Product);
}
