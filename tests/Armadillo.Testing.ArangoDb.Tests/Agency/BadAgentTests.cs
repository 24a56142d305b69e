using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Agency;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Agency;

/// <summary>An agent that answers every request with the same bytes.</summary>
public sealed class BadAgentTests : IAsyncLifetime
{
    private static readonly byte[] Chunk = Encoding.ASCII.GetBytes(new string(' ', 1024 * 1024));

    /// <summary>A long answer takes seconds on a busy machine.</summary>
    private readonly Lab _lab = new(timeoutMultiplier: 10);
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _end = new();
    private Func<Stream, Task> _answer = _ => Task.CompletedTask;
    private Task _serving = Task.CompletedTask;
    private ArangoAgency _arango = null!;

    public async Task InitializeAsync()
    {
        _listener.Start();
        _serving = ServeAsync();
        _arango = await ConnectAsync(_lab);
    }

    public async Task DisposeAsync()
    {
        await _arango.DisposeAsync();
        await _end.CancelAsync();
        _listener.Stop();
        await _serving;
        await _lab.DisposeAsync();
    }

    [Theory]
    [InlineData("<html>Bad gateway</html>", "It begins with: <html>Bad gateway</html>")]
    [InlineData("[", "cannot be read")]
    [InlineData("", "cannot be read")]
    public async Task An_answer_that_is_not_JSON_is_quoted_in_the_error(string body, string expected)
    {
        Answer(body);

        var read = await Assert.ThrowsAsync<AgencyException>(() => _arango.Agency.ReadAsync("arango"));
        var write = await Assert.ThrowsAsync<AgencyException>(() => _arango.Agency.SetAsync("arango/Testing", 1));

        Assert.Contains(expected, read.Message, StringComparison.Ordinal);
        Assert.Contains(expected, write.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_answer_with_ten_thousand_levels_is_rejected()
    {
        Answer(new string('[', 10_000) + new string(']', 10_000));

        var error = await Assert.ThrowsAsync<AgencyException>(() => _arango.Agency.ReadAsync("arango"));

        Assert.Contains("maximum configured depth", error.Message, StringComparison.Ordinal);
        Assert.True(error.Message.Length < 1000, error.Message);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("[]")]
    [InlineData("[[5]]")]
    [InlineData("""{"result":{"log":[5,{"index":"x"}]}}""")]
    [InlineData("""{"result":{"readDB":{}}}""")]
    public async Task JSON_with_an_unexpected_structure_is_quoted_in_the_error(string body)
    {
        Answer(body);

        await Assert.ThrowsAsync<AgencyException>(() => _arango.Agency.ReadAsync("arango"));
        await Assert.ThrowsAsync<AgencyException>(() => _arango.Agency.SetAsync("arango/Testing", 1));
        var watch = await Assert.ThrowsAsync<AgencyException>(async () => await _arango.Agency.WatchAsync("arango").GetAsyncEnumerator().MoveNextAsync());
        Assert.Contains(body, watch.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_endless_answer_is_cut_off(bool hasContentLength)
    {
        var sent = 0L;
        _answer = async stream =>
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\nConnection: close\r\n{(hasContentLength ? "Content-Length: 1000000000\r\n" : "")}\r\n"));
            while (sent < 1_000_000_000)
            {
                await stream.WriteAsync(Chunk, _end.Token);
                sent += Chunk.Length;
            }
        };

        var error = await Assert.ThrowsAsync<AgencyException>(() => _arango.Agency.ReadAsync("arango"));

        Assert.Contains("longer than 64 MiB", error.Message, StringComparison.Ordinal);
        Assert.InRange(sent, 0, 150_000_000);
    }

    [Fact]
    public async Task TimeoutMultiplier_applies_once_to_the_wait_for_a_silent_agent()
    {
        _answer = _ => Task.Delay(Timeout.Infinite, _end.Token);
        await using var hurried = new Lab(timeoutMultiplier: 0.1);
        await using var arango = await ConnectAsync(hurried);
        var requests = new AgencyRequests(arango.Topology, arango.Agents, TimeSpan.FromMinutes(10), TimeProvider.System);

        var attempt = await requests.SendDirectlyAsync("read", new JsonArray(), CancellationToken.None);

        Assert.Contains("got no answer within 0.5 s", attempt.Problem, StringComparison.Ordinal);
    }

    private Task<ArangoAgency> ConnectAsync(Lab lab)
    {
        var agent = InstanceSpec.ForExternal("agent-1", "agent", new Uri($"http://{_listener.LocalEndpoint}"));
        return lab.Starter.StartAsync(Lab.Agency with
        {
            Agents = 1,
            Authentication = false,
            Adjust = topology => topology with { Instances = [agent with { Readiness = Condition.Tcp() }], Gates = [] },
        });
    }

    private void Answer(string body) => _answer = stream => stream.WriteAsync(Encoding.UTF8.GetBytes(
        string.Create(CultureInfo.InvariantCulture, $"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {Encoding.UTF8.GetByteCount(body)}\r\n\r\n{body}"))).AsTask();

    private async Task ServeAsync()
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                using var client = await _listener.AcceptTcpClientAsync(_end.Token);
                await using var stream = client.GetStream();
                await ReadRequestAsync(stream);
                await _answer(stream);
            }
            catch (Exception e) when (e is OperationCanceledException or IOException or SocketException)
            {
                // The client has disconnected, or the test has ended.
            }
        }
    }

    private static async Task ReadRequestAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, Encoding.ASCII, leaveOpen: true);
        var length = 0;
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            length = line.StartsWith("Content-Length:", StringComparison.OrdinalIgnoreCase) ? int.Parse(line.AsSpan(15), CultureInfo.InvariantCulture) : length;
        }

        if (length > 0)
        {
            await reader.ReadBlockAsync(new char[length]);
        }
    }
}
