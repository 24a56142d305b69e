using System.Net;
using System.Net.Sockets;
using Armadillo.FailurePoints;
using Armadillo.Testing.SweptProgram;
using Npgsql;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

// An application with defects that only a sweep shows, each beside its correct version.
const string AddOrder = "INSERT INTO orders DEFAULT VALUES";
const string AddLine = "INSERT INTO lines DEFAULT VALUES";

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Critical);
builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(builder.Configuration["Db"]!));
builder.Services.AddSingleton<Store>();
builder.Services.AddHttpClient("payments").AddStandardResilienceHandler(options => options.Retry.Delay = TimeSpan.FromMilliseconds(10));
if (builder.Configuration["Housekeeping"] is not null)
{
    builder.Services.AddHostedService<Housekeeper>();
}

if (builder.Configuration["Jobs"] is not null)
{
    builder.Services.AddHostedService<JobRunner>();
}

if (builder.Configuration["Queue"] is { } broker)
{
    // Like Wolverine, each process consumes an auto-delete queue with a name of its own.
    var connection = await new ConnectionFactory { Uri = new Uri(broker) }.CreateConnectionAsync();
    var channel = await connection.CreateChannelAsync();
    var replies = await channel.QueueDeclareAsync($"replies.{Guid.NewGuid()}", durable: true, exclusive: false, autoDelete: true);
    await channel.BasicConsumeAsync(replies.QueueName, autoAck: true, new AsyncEventingBasicConsumer(channel));
    builder.Services.AddSingleton(channel);
}

var app = builder.Build();
var directConnections = new List<TcpClient>();
app.MapPost("/two-inserts", async (Store store) =>
{
    await store.RunAsync(AddOrder);
    await store.RunAsync("SELECT add_line()");
});
app.MapPost("/parallel", (Store store) => Task.WhenAll(store.RunAsync(AddOrder), store.RunAsync(AddLine)));
app.MapPost("/marked", async (Store store, int? port) =>
{
    if (port is not null)
    {
        directConnections.Add(new TcpClient(IPAddress.Loopback.ToString(), port.Value));
    }

    await store.RunAsync($"{AddOrder}; {AddLine}");
    await FailPoint.HitAsync("order-stored");
});
app.MapPost("/jobs", (Store store) => store.RunAsync("INSERT INTO jobs DEFAULT VALUES"));
app.MapPost("/save", (Store store, Guid? id) => store.SaveAsync(id));
app.MapPost("/charges", (Store store, string? key) =>
    store.RunAsync("INSERT INTO charges VALUES ($1) ON CONFLICT DO NOTHING", key ?? Guid.NewGuid().ToString()));
app.MapPost("/pay", async (IHttpClientFactory clients, IConfiguration settings, string? key) =>
{
    using var content = new StringContent("10 EUR");
    var address = new Uri(new Uri(settings["Payments"]!), key is null ? "/charges" : $"/charges?key={key}");
    using var response = await clients.CreateClient("payments").PostAsync(address, content);
    response.EnsureSuccessStatusCode();
});
app.MapPost("/deposit", async (Store store) =>
    await store.RunAsync("UPDATE accounts SET balance = $1 WHERE id = 1", (int)(await store.RunAsync(Store.ReadBalance))! + 10));
app.MapPost("/process-id", (Store store) => store.RunAsync("INSERT INTO bookings (seat_id) VALUES ($1)", Environment.ProcessId));
app.MapPost("/fragile", async (Store store) =>
{
    try
    {
        await store.RunAsync(AddOrder);
    }
    catch (NpgsqlException)
    {
        Environment.Exit(3);
    }
});

// The line comes later than a sweep waits for an idle system, also when the response to the order was lost.
app.MapPost("/late", async (Store store) =>
{
    const string AddLines = "INSERT INTO lines SELECT id FROM orders ON CONFLICT DO NOTHING";
    _ = Task.Delay(TimeSpan.FromSeconds(1.5)).ContinueWith(_ => store.RunAsync(AddLines), TaskScheduler.Default);
    await store.RunAsync(AddOrder).ContinueWith(_ => { }, TaskScheduler.Default);
});
if (builder.Configuration["Journal"] is { } journal)
{
    app.MapPost("/forget", () => File.Delete(journal));
    app.MapPost("/journal", async (Store store) =>
    {
        await File.WriteAllTextAsync(journal, "an order");
        await store.RunAsync(AddOrder);
        await store.RunAsync(AddLine);
        File.Delete(journal);
    });

    // A new process sends nothing unless the journal asks for a repair, and that comes after the system has looked idle.
    if (File.Exists(journal))
    {
        app.Lifetime.ApplicationStarted.Register(() => Task.Delay(TimeSpan.FromSeconds(2.5))
            .ContinueWith(_ => app.Services.GetRequiredService<Store>().RunAsync(AddLine), TaskScheduler.Default));
    }
}

if (builder.Configuration["Registers"] is not null)
{
    await app.Services.GetRequiredService<Store>().RunAsync("INSERT INTO charges VALUES ($1)", $"started as {Environment.ProcessId}");
}

await app.RunAsync();
