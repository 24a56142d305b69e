using Armadillo.FailurePoints;
using ExampleShop;
using Npgsql;
using StackExchange.Redis;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(builder.Configuration.GetConnectionString("Shop")!));
builder.Services.AddSingleton<Orders>();
var hasPayouts = builder.Configuration.GetValue<bool>("HasPayouts");
if (hasPayouts)
{
    Payouts.AddServices(builder.Services);
}

var app = builder.Build();
var orders = app.Services.GetRequiredService<Orders>();
await orders.MigrateAsync();
await using var cache = app.Configuration["Cache"] is { } address
    ? await ConnectionMultiplexer.ConnectAsync($"{address},abortConnect=false")
    : null;

app.MapGet("/orders", orders.CountAsync);
app.MapPost("/orders", async (Order? order) =>
{
    order ??= new Order("tea", 1);
    await orders.PlaceAsync(order.Product, order.Quantity);
    await FailPoint.HitAsync("order-committed");
    cache?.GetDatabase().StringSet("last-product", order.Product, flags: CommandFlags.FireAndForget);
    return Results.Created();
});
if (app.Configuration.GetValue<bool>("VouchersHaveRace"))
{
    Vouchers.MapWithRace(app);
}
else
{
    Vouchers.MapFixed(app);
}

if (hasPayouts)
{
    Payouts.Map(app);
}

await app.RunAsync();

internal sealed record Order(string Product, int Quantity);
