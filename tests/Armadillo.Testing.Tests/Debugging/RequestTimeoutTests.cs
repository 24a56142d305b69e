using System.IO.Pipelines;
using System.Net;
using System.Net.Http.Json;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Tests.Time;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Tests.Debugging;

/// <summary>The timer of a client cannot be replaced, so where the time is manual, a token stands for it.</summary>
public sealed class RequestTimeoutTests : IDisposable
{
    private const string Address = "http://localhost/";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(100);

    private readonly ManualTime _time = new();
    private readonly DebuggerClock _clock;
    private readonly CancellationTokenSource _clientTimer = new();
    private readonly TaskCompletionSource _headers = new();
    private readonly Pipe _body = new();

    public RequestTimeoutTests() => _clock = new DebuggerClock(_time, static () => false);

    public static TheoryData<string> Calls { get; } = ["GetAsync", "GetStringAsync", "GetByteArrayAsync", "GetFromJsonAsync"];

    public void Dispose() => _clientTimer.Dispose();

    [Fact]
    public void The_client_of_an_application_has_the_usual_timeout() =>
        Assert.Equal(_timeout, new TestClients().GetOwn(new Uri(Address), isApplication: true).Timeout);

    [Theory]
    [MemberData(nameof(Calls))]
    public async Task A_call_whose_body_stalls_times_out(string call)
    {
        using var client = CreateClient(TimeSpan.FromMilliseconds(20));
        _headers.SetResult();

        var error = await Assert.ThrowsAsync<TaskCanceledException>(() => CallAsync(client, call));

        Assert.IsType<TimeoutException>(error.InnerException);
    }

    [Theory]
    [MemberData(nameof(Calls))]
    public async Task A_call_outlasts_a_break(string call)
    {
        using var client = CreateClient(_timeout);
        var request = CallAsync(client, call);

        await BreakUntilClientTimesOutAsync();
        _headers.SetResult();
        await _body.Writer.WriteAsync("7"u8.ToArray());
        await _body.Writer.CompleteAsync();

        Assert.Equal("7", await request);
    }

    [Theory]
    [MemberData(nameof(Calls))]
    public async Task After_a_break_a_call_has_only_the_rest_of_its_time(string call)
    {
        using var client = CreateClient(_timeout);
        _headers.SetResult();
        var request = CallAsync(client, call);

        await BreakUntilClientTimesOutAsync();
        Assert.Equal(1, _time.ActiveTimerCount);
        _time.Advance(_timeout);

        await Assert.ThrowsAsync<TaskCanceledException>(() => request);
    }

    [Fact]
    public async Task A_stream_has_no_timeout_and_its_reader_can_cancel()
    {
        using var client = CreateClient(_timeout);
        _headers.SetResult();
        using var response = await client.GetAsync(Address, HttpCompletionOption.ResponseHeadersRead);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        using var cancellation = new CancellationTokenSource();

        _time.Advance(2 * _timeout);
        await _body.Writer.WriteAsync("late\n"u8.ToArray());
        Assert.Equal("late", await reader.ReadLineAsync(cancellation.Token));
        var next = reader.ReadLineAsync(cancellation.Token).AsTask();
        await cancellation.CancelAsync();

        Assert.Equal(cancellation.Token, (await Assert.ThrowsAsync<TaskCanceledException>(() => next)).CancellationToken);
        Assert.Equal("application/json", response.Content.Headers.ContentType?.MediaType);
    }

    [Fact]
    public async Task A_timeout_that_the_test_has_set_is_not_put_off()
    {
        using var client = CreateClient(_timeout);
        client.Timeout = 2 * _timeout;
        var request = CallAsync(client, "GetAsync");

        await BreakUntilClientTimesOutAsync();

        Assert.Equal(0, _time.ActiveTimerCount);
        await Assert.ThrowsAsync<TaskCanceledException>(() => request);
    }

    private async Task BreakUntilClientTimesOutAsync()
    {
        _clock.Hold();
        _time.Advance(2 * _timeout);
        await _clientTimer.CancelAsync();
        _clock.Release();
    }

    private async Task<string> CallAsync(HttpClient client, string call) => call switch
    {
        "GetAsync" => await (await client.GetAsync(Address, _clientTimer.Token)).Content.ReadAsStringAsync(),
        "GetStringAsync" => await client.GetStringAsync(Address, _clientTimer.Token),
        "GetByteArrayAsync" => System.Text.Encoding.UTF8.GetString(await client.GetByteArrayAsync(Address, _clientTimer.Token)),
        _ => $"{await client.GetFromJsonAsync<int>(Address, _clientTimer.Token)}",
    };

    private HttpClient CreateClient(TimeSpan timeout)
    {
        var handler = new RequestTimeoutHandler(new Server(_headers.Task, _body), timeout, _time, _clock);
        return handler.Client = new HttpClient(handler) { Timeout = timeout };
    }

    private sealed class Server(Task headers, Pipe body) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await headers.WaitAsync(cancellationToken);
            var content = new StreamContent(body.Reader.AsStream()) { Headers = { ContentType = new("application/json") } };
            return new HttpResponseMessage(HttpStatusCode.OK) { Content = content };
        }
    }
}
