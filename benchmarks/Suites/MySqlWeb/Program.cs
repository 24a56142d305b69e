using Armadillo.Benchmarks.Suites;
using Microsoft.EntityFrameworkCore;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.ClearProviders();
builder.Services.AddDbContext<ShopContext>(options => options.UseMySQL(builder.Configuration.GetConnectionString("Shop")!));
var app = builder.Build();
using (var scope = app.Services.CreateScope())
{
    scope.ServiceProvider.GetRequiredService<ShopContext>().Database.Migrate();
}

app.MapPost("/orders", async (ShopContext shop) =>
{
    await shop.Database.ExecuteSqlRawAsync("INSERT INTO t1 (name) VALUES ('tea'); INSERT INTO t2 (name) VALUES ('two cups')");
    var orders = await shop.Database.SqlQueryRaw<long>("SELECT count(*) AS Value FROM t1").SingleAsync();
    var countries = await shop.Database.SqlQueryRaw<long>("SELECT count(*) AS Value FROM countries").SingleAsync();
    return $"{orders} order, {countries} countries";
});
app.Run();
