using Microsoft.EntityFrameworkCore;
using Store.Web;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddDbContextFactory<StoreContext>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Store")));
builder.Services.AddSingleton<ShippingWorker>();
builder.Services.AddHostedService(services => services.GetRequiredService<ShippingWorker>());

var app = builder.Build();
await using (var store = await app.Services.GetRequiredService<IDbContextFactory<StoreContext>>().CreateDbContextAsync())
{
    await store.Database.EnsureCreatedAsync();
}

app.MapGet("/orders/one-by-one", OrderLists.LoadOneByOneAsync);
app.MapGet("/orders", OrderLists.LoadAsync);
await app.RunAsync();
