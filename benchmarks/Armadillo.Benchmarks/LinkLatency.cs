using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing;

namespace Armadillo.Benchmarks;

/// <summary>
/// The cost of the extra hop through the test host: small requests over one connection, whole connections, and a stream, to the port
/// of the instance's link and to its own, alternately.
/// </summary>
internal static class LinkLatency
{
    private const int Requests = 5000;
    private const int Connections = 1000;
    private const int Streams = 9;
    private const int StreamBytes = 500_000_000;
    private static readonly byte[] Request = new byte[100];

    public static async Task RunAsync()
    {
        await using var services = new BenchmarkServices();
        await using var topology = await services.Starter.StartAsync(
            new TopologySpec { Name = "links", Instances = [Echo(), Sink()], AllowLinkFaults = true });
        var (direct, linked) = (topology["echo"].Endpoint!, topology["echo"].ClientEndpoint!);
        await MeasureRequestsAsync(linked, direct);
        await MeasureConnectionsAsync(linked, direct);
        MeasureStreams(topology["sink"].ClientEndpoint!, topology["sink"].Endpoint!);
    }

    private static async Task MeasureRequestsAsync(Uri linked, Uri direct)
    {
        using var linkedClient = await ConnectAsync(linked);
        using var directClient = await ConnectAsync(direct);
        var (linkedTimes, directTimes) = (new Series("100 bytes and back through a link"), new Series("100 bytes and back directly"));
        for (var round = -500; round < Requests; round++)
        {
            var (one, other) = (await TimeAsync(linkedClient), await TimeAsync(directClient));
            if (round >= 0)
            {
                linkedTimes.Add(one);
                directTimes.Add(other);
            }
        }

        Series.Print(linkedTimes, directTimes);
    }

    private static async Task MeasureConnectionsAsync(Uri linked, Uri direct)
    {
        var (linkedTimes, directTimes) = (new Series("a connection with one request, link"), new Series("a connection with one request"));
        for (var round = -20; round < Connections; round++)
        {
            var (one, other) = (await TimeConnectionAsync(linked), await TimeConnectionAsync(direct));
            if (round >= 0)
            {
                linkedTimes.Add(one);
                directTimes.Add(other);
            }
        }

        Series.Print(linkedTimes, directTimes);
    }

    /// <summary>This process listens in place of the instance, with a large buffer, so that the server is not what is measured.</summary>
    private static void MeasureStreams(Uri linked, Uri direct)
    {
        using var listener = new TcpListener(IPAddress.Loopback, direct.Port);
        listener.Start();
        var (linkedTimes, directTimes) = (new Series("500 MB through a link"), new Series("500 MB directly"));
        var peakBefore = Process.GetCurrentProcess().PeakWorkingSet64;
        for (var round = 0; round < Streams; round++)
        {
            linkedTimes.Add(TimeStream(linked, listener));
            directTimes.Add(TimeStream(direct, listener));
        }

        Series.Print(linkedTimes, directTimes);
        Console.WriteLine($"The peak memory grew by {(Process.GetCurrentProcess().PeakWorkingSet64 - peakBefore) / 1_000_000} MB.");
    }

    private static TimeSpan TimeStream(Uri endpoint, TcpListener listener)
    {
        var begin = Stopwatch.GetTimestamp();
        var sender = new Thread(() =>
        {
            using var client = new TcpClient("127.0.0.1", endpoint.Port);
            var block = new byte[62_500];
            for (var sent = 0; sent < StreamBytes; sent += block.Length)
            {
                client.GetStream().Write(block);
            }
        });
        sender.Start();
        using var receiver = listener.AcceptTcpClient();
        receiver.GetStream().CopyTo(Stream.Null, 65_536);
        sender.Join();
        return Stopwatch.GetElapsedTime(begin);
    }

    private static async Task<TimeSpan> TimeConnectionAsync(Uri endpoint)
    {
        var begin = Stopwatch.GetTimestamp();
        using var client = await ConnectAsync(endpoint);
        await TimeAsync(client);
        return Stopwatch.GetElapsedTime(begin);
    }

    private static async Task<TimeSpan> TimeAsync(TcpClient client)
    {
        var begin = Stopwatch.GetTimestamp();
        var stream = client.GetStream();
        await stream.WriteAsync(Request);
        await stream.ReadExactlyAsync(new byte[Request.Length]);
        return Stopwatch.GetElapsedTime(begin);
    }

    private static async Task<TcpClient> ConnectAsync(Uri endpoint)
    {
        var client = new TcpClient(AddressFamily.InterNetwork) { NoDelay = true };
        await client.ConnectAsync("127.0.0.1", endpoint.Port);
        return client;
    }

    private static InstanceSpec Sink() => new()
    {
        Name = "sink",
        Role = "sink",
        Program = BenchmarkServices.Misbehaver,
        Arguments = _ => ["--wait"],
    };

    private static InstanceSpec Echo() => new()
    {
        Name = "echo",
        Role = "echo",
        Program = BenchmarkServices.Misbehaver,
        Arguments = context => ["--echo", $"{context.Self.Port}"],
        Readiness = Condition.LogLine("listening"),
        Stop = new StopSpec { IsSignalExitClean = true },
    };
}
