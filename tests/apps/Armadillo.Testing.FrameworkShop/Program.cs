using Armadillo.Testing.FrameworkShop;

var builder = WebApplication.CreateBuilder(args);
var servers = builder.Configuration.GetSection("ConnectionStrings").GetChildren()
    .ToDictionary(server => server.Key, server => server.Value!);
var framework = servers.Keys.Single(name => name != "bus");
IShop shop = framework switch
{
    "efcore" => new EfCoreShop(),
    "masstransit" => new MassTransitShop(),
    "wolverine" => new WolverineShop(),
    "marten" => new MartenShop(),
    "hangfire" => new HangfireShop(),
    "quartz" => new QuartzShop(),
    "dbup" => new DbUpShop(),
    "fluentmigrator" => new FluentMigratorShop(),
    "efmigrations" => new EfMigrationsShop(),
    "martenschema" => new MartenSchemaShop(),
    _ => throw new InvalidOperationException($"No framework is named '{framework}'."),
};
var orders = new OrderTable(servers[framework]);
builder.Services.AddSingleton(orders);
shop.Configure(builder, servers[framework], servers.GetValueOrDefault("bus"));

var app = builder.Build();
await shop.PrepareAsync(orders);
app.MapPost("/orders/{product}", (string product, HttpContext context) => shop.PlaceAsync(product, context.RequestServices));
app.MapGet("/orders", async (HttpRequest request) => string.Join(',', await shop.ListAsync(request.HttpContext.RequestServices)));
await app.RunAsync();
