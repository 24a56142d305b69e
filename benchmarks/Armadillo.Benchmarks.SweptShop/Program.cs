using Armadillo.Benchmarks.SweptShop;
using Npgsql;

var builder = WebApplication.CreateSlimBuilder(args);
builder.Logging.ClearProviders();
var app = builder.Build();
var shop = new Shop(NpgsqlDataSource.Create(builder.Configuration.GetConnectionString("Shop")!));
app.MapPost("/wrong/stock", shop.ReadAndWriteStockAsync);
app.MapPost("/right/stock", shop.DecrementStockAsync);
app.MapPost("/wrong/orders", shop.OrderInTwoStepsAsync);
app.MapPost("/right/orders", shop.OrderInTransactionAsync);
app.MapPost("/wrong/payments", shop.PayWithoutKeyAsync);
app.MapPost("/right/payments", shop.PayWithKeyAsync);
await app.RunAsync();
