using System.Globalization;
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

var builder = WebApplication.CreateSlimBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Critical);
builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(builder.Configuration["Db"]!));
builder.Services.AddSingleton<Store>();
if (builder.Configuration["Payments"] is { } payments)
{
    Payments.AddClient(builder.Services, new Uri(payments));
}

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
Map("/two-inserts", async (store, _) =>
{
    await store.RunAsync(AddOrder);
    await store.RunAsync("SELECT add_line()");
});
Map("/parallel", (store, _) => store.RunAtOnceAsync(AddOrder, AddLine));
Map("/marked", async (store, query) =>
{
    directConnections.Add(new TcpClient(IPAddress.Loopback.ToString(), int.Parse(query["port"]!, CultureInfo.InvariantCulture)));
    await store.RunAsync($"{AddOrder}; {AddLine}");
    await FailPoint.HitAsync("order-stored");
});
Map("/jobs", (store, _) => store.RunAsync("INSERT INTO jobs DEFAULT VALUES"));
Map("/transaction", (store, _) => store.CommitAsync($"{AddLine}; {AddOrder}"));
Map("/save", (store, query) => store.SaveAsync(Guid.TryParse(query["id"], out var id) ? id : null));
Map("/charges", (store, query) =>
    store.RunAsync("INSERT INTO charges VALUES ($1) ON CONFLICT DO NOTHING", (string?)query["key"] ?? Guid.NewGuid().ToString()));
app.MapPost("/pay", Payments.PayAsync);
Map("/deposit", async (store, _) =>
    await store.RunAsync("UPDATE accounts SET balance = $1 WHERE id = 1", (int)(await store.RunAsync(Store.ReadBalance))! + 10));
Map("/process-id", (store, _) => store.RunAsync("INSERT INTO bookings (seat_id) VALUES ($1)", Environment.ProcessId));
Map("/fragile", async (store, _) =>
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
Map("/late", async (store, query) =>
{
    const string AddLines = "INSERT INTO lines SELECT id FROM orders ON CONFLICT DO NOTHING";
    _ = Task.Delay(TimeSpan.FromSeconds(1.5)).ContinueWith(_ => store.RunAsync(AddLines), TaskScheduler.Default);
    await store.RunAsync(AddOrder).ContinueWith(_ => { }, TaskScheduler.Default);
});
if (builder.Configuration["Journal"] is { } journal)
{
    Map("/forget", (_, _) => Task.Run(() => File.Delete(journal)));
    Map("/journal", async (store, _) =>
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

// Sweeps start this program dozens of times, and a handler with bound parameters would be compiled at each start.
void Map(string path, Func<Store, IQueryCollection, Task> handleAsync) =>
    app.MapPost(path, context => handleAsync(context.RequestServices.GetRequiredService<Store>(), context.Request.Query));
