using Npgsql;
using Outbox.Service;

var builder = WebApplication.CreateBuilder(args);
await using var publisher = await Publisher.ConnectAsync(builder.Configuration.GetConnectionString("Queue")!);
builder.Services
    .AddSingleton(NpgsqlDataSource.Create(builder.Configuration.GetConnectionString("Orders")!))
    .AddSingleton(publisher)
    .AddSingleton<NaiveOrders>()
    .AddSingleton<OutboxOrders>()
    .AddSingleton<Stock>()
    .AddHostedService<OutboxRelay>()
    .AddHostedService<Invoicing>();
var app = builder.Build();

app.MapPost("/naive/orders", (NaiveOrders orders) => orders.PlaceAsync());
app.MapPost("/outbox/orders", (OutboxOrders orders) => orders.PlaceAsync());
app.MapPost("/stock/take", (Stock stock) => stock.TakeAsync());
await app.RunAsync();
