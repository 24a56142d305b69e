using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Armadillo.Testing.Misbehaver;

internal static class Server
{
    /// <summary>Accepts connections and never answers.</summary>
    internal static void Listen(int port) => Accept(port, static _ => { });

    /// <summary>Answers every request with the status; the first ones, until it is ready, with 503.</summary>
    internal static void Http(int port, int readyAfterRequests, int status)
    {
        var requests = 0;
        Accept(port, client =>
        {
            // A connection without a request, such as that of a TCP probe, does not count.
            requests += client.Receive(new byte[8192]) > 0 ? 1 : 0;
            var code = requests <= readyAfterRequests ? 503 : status;
            _ = client.Send(Encoding.ASCII.GetBytes($"HTTP/1.1 {code} X\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{{}}"));
            client.Close();
        });
    }

    /// <summary>Sends back everything it receives, to several clients at once.</summary>
    internal static void Echo(int port) => Accept(port, static client => new Thread(() =>
    {
        var buffer = new byte[4096];
        try
        {
            int count;
            while ((count = client.Receive(buffer)) > 0)
            {
                _ = client.Send(buffer.AsSpan(0, count));
            }

            client.Close();
        }
        catch (SocketException)
        {
            // The client went away.
        }
    })
    { IsBackground = true }.Start());

    private static void Accept(int port, Action<Socket> serve)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        listener.Start();
        Output.WriteLine($"listening on {((IPEndPoint)listener.LocalEndpoint).Port}");
        new Thread(() =>
        {
            var clients = new List<Socket>();
            while (true)
            {
                var client = listener.AcceptSocket();
                clients.Add(client);
                try
                {
                    serve(client);
                }
                catch (SocketException)
                {
                    // The client went away.
                }
            }
        })
        { IsBackground = true }.Start();
    }
}
