using System.Net.Sockets;

// A web application that tests run as a process.
var builder = WebApplication.CreateBuilder(args);
var app = builder.Build();
app.MapGet("/setting/{name}", (string name) => app.Configuration[name.Replace('.', ':')]);
app.MapPost("/echo", (HttpContext context) => context.Request.Body.CopyToAsync(context.Response.Body));
app.MapGet("/connect/{port}", async (int port) =>
{
    try
    {
        using var client = new TcpClient();
        await client.ConnectAsync("localhost", port);
        return $"{SocketError.Success}";
    }
    catch (SocketException e)
    {
        return $"{e.SocketErrorCode}";
    }
});
app.MapGet("/crash", () =>
{
    new Thread(() => throw new InvalidOperationException("The till is empty.")).Start();
    return Task.Delay(Timeout.Infinite);
});
app.Run();
