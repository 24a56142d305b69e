using System.Net;
using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Baselines;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Tests;

/// <summary>A real broker hides a message between two queues only by chance, so this plays its listings.</summary>
public sealed class MovingMessageTests
{
    [Fact]
    [NeedsNoServer]
    public async Task A_message_that_one_listing_misses_is_found()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var end = new CancellationTokenSource();
        var answering = Record.ExceptionAsync(() => AnswerAsync(listener, end.Token));
        var address = new Uri($"http://{listener.LocalEndpoint}");
        using var api = new ManagementApi(new Login(address, address, "user", "password"));
        var messages = new StoredMessages(server: null!, api, new ResetExclusions([]));

        var reason = await messages.RestoreAsync(TimeSpan.Zero, static (_, _) => { }, CancellationToken.None);

        await end.CancelAsync();
        await answering;
        Assert.Matches("queue 'jobs'.* holds messages", reason);
    }

    /// <summary>Lists no message at first, and from then on one that a consumer holds.</summary>
    private static async Task AnswerAsync(TcpListener listener, CancellationToken cancellationToken)
    {
        for (var count = 0; ; count = 1)
        {
            using var client = await listener.AcceptTcpClientAsync(cancellationToken);
            using var request = new StreamReader(client.GetStream());
            while (await request.ReadLineAsync(cancellationToken) is { Length: > 0 })
            {
                // The headers do not matter.
            }

            var body = $$"""[{ "vhost": "/", "name": "jobs", "messages_unacknowledged": {{count}} }]""";
            var response = $"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}";
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(response), cancellationToken);
        }
    }
}
