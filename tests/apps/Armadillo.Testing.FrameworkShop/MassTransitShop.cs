using MassTransit;

namespace Armadillo.Testing.FrameworkShop;

/// <summary>
/// Connects in the background. Its consumer publishes one event that nobody consumes, and declares its exchange at first use.
/// </summary>
public sealed class MassTransitShop : IShop
{
    public void Configure(WebApplicationBuilder builder, string database, string? bus) => builder.Services.AddMassTransit(options =>
    {
        options.DisableUsageTelemetry();
        options.AddConsumer<PlaceOrderBusConsumer>();
        options.UsingRabbitMq((context, rabbit) =>
        {
            rabbit.Host(new Uri(bus!));
            rabbit.ConfigureEndpoints(context);
        });
    });

    public Task PlaceAsync(string product, IServiceProvider services) =>
        services.GetRequiredService<IBus>().Publish(new PlaceOrder(product));
}

public sealed class PlaceOrderBusConsumer(OrderTable orders) : IConsumer<PlaceOrder>
{
    public async Task Consume(ConsumeContext<PlaceOrder> context)
    {
        await context.Publish(new OrderAccepted(context.Message.Product));
        await orders.AddAsync(context.Message.Product);
    }
}
