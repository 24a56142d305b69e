using Microsoft.EntityFrameworkCore;
using MigratingShop;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Shop")));
var app = builder.Build();
using (var scope = app.Services.CreateScope())
{
    await scope.ServiceProvider.GetRequiredService<ShopContext>().Database.MigrateAsync();
}

app.MapGet("/orders", (ShopContext shop) => shop.Database.SqlQuery<int>($"SELECT id AS \"Value\" FROM orders").CountAsync());
app.MapPost("/orders", (ShopContext shop) => shop.Database.ExecuteSqlAsync($"INSERT INTO orders DEFAULT VALUES"));
await app.RunAsync();
