using Armadillo.Benchmarks.Suites;
using Microsoft.EntityFrameworkCore;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.ClearProviders();
builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Shop")));
var app = builder.Build();
using (var scope = app.Services.CreateScope())
{
    var database = scope.ServiceProvider.GetRequiredService<ShopContext>().Database;
    database.Migrate();
    if (app.Configuration.GetValue<int>("Products") is > 0 and var count)
    {
        database.ExecuteSqlRaw("CREATE TABLE IF NOT EXISTS products (id serial PRIMARY KEY, name text UNIQUE, stock integer NOT NULL)");
        database.ExecuteSql($"""
            INSERT INTO products (name, stock) SELECT 'product ' || number, 10 FROM generate_series(1, {count}) number
            WHERE NOT EXISTS (SELECT FROM products)
            """);
    }
}

app.MapPost("/orders", async (ShopContext shop) =>
{
    await shop.Database.ExecuteSqlRawAsync("INSERT INTO t1 (name) VALUES ('tea'); INSERT INTO t2 (name) VALUES ('two cups')");
    var orders = await shop.Database.SqlQueryRaw<int>("""SELECT count(*)::int AS "Value" FROM t1""").SingleAsync();
    var countries = await shop.Database.SqlQueryRaw<int>("""SELECT count(*)::int AS "Value" FROM countries""").SingleAsync();
    return $"{orders} order, {countries} countries";
});
app.MapGet("/countries", async (int times, ShopContext shop) =>
{
    var total = 0;
    for (var number = 0; number < times; number++)
    {
        var code = $"X{number}";
        total += await shop.Database.SqlQuery<int>($"""SELECT count(*)::int AS "Value" FROM countries WHERE code <> {code}""")
            .SingleAsync();
    }

    return total;
});
app.MapPost("/products/{id}/sales", async (int id, ShopContext shop) =>
{
    await shop.Database.ExecuteSqlAsync($"UPDATE products SET stock = stock - 1 WHERE id = {id}; INSERT INTO t1 (name) VALUES ('sale')");
    return await shop.Database.SqlQuery<int>($"""SELECT stock AS "Value" FROM products WHERE id = {id}""").SingleAsync();
});
app.MapPost("/customers/{name}", async (string name, ShopContext shop) =>
{
    await shop.Database.ExecuteSqlAsync($"INSERT INTO t3 (name) VALUES ({name}); INSERT INTO t4 (name) VALUES ({name})");
    return await shop.Database.SqlQuery<int>($"""SELECT count(*)::int AS "Value" FROM t3 WHERE name = {name}""").SingleAsync();
});
app.Run();
