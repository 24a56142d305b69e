using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.Tests.Processes;

namespace Armadillo.Testing.Tests.FailurePoints;

/// <summary>An HTTP stub without links, which responds to everything with <c>ok</c> and remembers what it has got.</summary>
internal class Stub : SystemFixture
{
    /// <summary>A request to this path gets its response when <see cref="Received"/> has been cleared.</summary>
    public const string SlowPath = "/slow";

    public Stub()
        : base(new CallbackServerSpec("stub", StartStubAsync))
    {
    }

    public Instance Server => this["stub"];

    public ConcurrentQueue<string> Received => Server.GetHandle<ConcurrentQueue<string>>();

    /// <summary>Sends a request with content, which the client never repeats.</summary>
    /// <returns>The status and the body.</returns>
    public async Task<string> PostAsync(string path, string body = "x")
    {
        using var content = new StringContent(body);
        using var response = await Server.HttpClient.PostAsync(path, content);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}".Trim();
    }

    private static Task<StartedServer> StartStubAsync(CancellationToken cancellationToken)
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        var received = new ConcurrentQueue<string>();
        listener.Start();
        _ = AcceptAsync(listener, received);
        return Task.FromResult(new StartedServer(new Uri($"http://{listener.LocalEndpoint}"))
        {
            Handle = received,
            Stop = _ => Task.Run(listener.Dispose, CancellationToken.None),
            Reset = _ => Task.Run(received.Clear, CancellationToken.None),
        });
    }

    private static async Task AcceptAsync(TcpListener listener, ConcurrentQueue<string> received)
    {
        while (true)
        {
            _ = ServeAsync(await listener.AcceptTcpClientAsync(), received);
        }
    }

    private static async Task ServeAsync(TcpClient client, ConcurrentQueue<string> received)
    {
        using var closing = client;
        using var reader = new StreamReader(client.GetStream(), Encoding.Latin1);
        while (await reader.ReadLineAsync() is { } startLine)
        {
            var length = 0;
            while (await reader.ReadLineAsync() is { Length: > 0 } header)
            {
                length = header.Split(": ") is ["Content-Length", var value] ? int.Parse(value, CultureInfo.InvariantCulture) : length;
            }

            if (length > 0)
            {
                await reader.ReadBlockAsync(new char[length]);
            }

            received.Enqueue(startLine.Split(' ')[1]);
            if (startLine.Split(' ')[1] == SlowPath)
            {
                await Workbench.WaitUntilAsync(() => received.IsEmpty, "the test should release the response");
            }

            await client.GetStream().WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"u8.ToArray());
        }
    }
}

[ObserveConnections]
internal class ObservedStub : Stub;
