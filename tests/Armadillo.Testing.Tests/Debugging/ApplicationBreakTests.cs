using System.Diagnostics;
using System.IO.Pipelines;
using System.Net;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Tests.Time;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Tests.Debugging;

public sealed class ApplicationBreakTests
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(100);

    private readonly ManualTime _time = new();

    [Fact]
    public void A_debugged_process_counts_as_running_only_while_its_timers_fire_and_the_debugger_is_silent()
    {
        RuntimeWakeUps[] samples = [new(5, 0), new(5, 1), new(5, 2), new(5, 3), new(5, 3), new(6, 3), new(6, 4), new(6, 5), new(6, 5)];
        var evidence = new RunningEvidence();

        Assert.Equal([false, false, false, true, true, false, false, false, false], samples.Select(evidence.IsRunning));
    }

    [Fact]
    public void The_heartbeat_of_an_idle_web_application_is_evidence_but_the_last_wake_ups_of_two_threads_are_not()
    {
        RuntimeWakeUps[] samples = [new(5, 0, 0), new(5, 1, 0), new(5, 2, 0), new(5, 2, 1), new(5, 2, 2), new(5, 2, 3)];
        var evidence = new RunningEvidence();

        Assert.Equal([false, false, false, false, false, true], samples.Select(evidence.IsRunning));
    }

    [Fact]
    public void A_process_whose_debugger_thread_is_unknown_never_counts_as_running()
    {
        var evidence = new RunningEvidence();

        Assert.DoesNotContain(true, Enumerable.Range(0, 10).Select(timer => evidence.IsRunning(new RuntimeWakeUps(0, timer))));
    }

    [Fact]
    public async Task The_threads_and_the_pipe_of_the_runtime_are_where_they_are_expected()
    {
        await Task.Delay(TimeSpan.FromMilliseconds(1));
        var wakeUps = ManagedDebugging.CountWakeUps(Environment.ProcessId);

        Assert.True(wakeUps is { Debugger: > 0, Timer: > 0 }, $"{wakeUps}");
        Assert.NotEmpty(Directory.GetFileSystemEntries(Path.GetTempPath(), $"clr-debug-pipe-{Environment.ProcessId}-*"));
        Assert.Equal(Debugger.IsAttached, ManagedDebugging.IsAttached(Environment.ProcessId));
    }

    [Fact]
    public async Task A_request_outlasts_a_break_and_then_times_out_as_that_of_any_client()
    {
        var clock = new DebuggerClock(_time, static () => false);
        using var client = CreateClient(clock, token => new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(token));

        var request = client.GetAsync("http://localhost/");
        clock.Hold();
        _time.Advance(2 * _timeout);
        clock.Release();

        Assert.Equal(1, _time.ActiveTimerCount);
        _time.Advance(_timeout);
        Assert.IsType<TimeoutException>((await Assert.ThrowsAsync<TaskCanceledException>(() => request)).InnerException);
    }

    [Fact]
    public async Task The_timeout_covers_a_buffered_body_but_not_a_stream()
    {
        var bodies = new List<Pipe>();
        using var client = CreateClient(_time, _ =>
        {
            bodies.Add(new Pipe());
            var content = new StreamContent(bodies[^1].Reader.AsStream()) { Headers = { ContentType = new("text/plain") } };
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK) { Content = content });
        });

        var buffered = client.GetAsync("http://localhost/");
        using var streamed = await client.GetAsync("http://localhost/", HttpCompletionOption.ResponseHeadersRead);
        using var reader = new StreamReader(await streamed.Content.ReadAsStreamAsync());
        _time.Advance(_timeout);
        await bodies[1].Writer.WriteAsync("late\n"u8.ToArray());

        await Assert.ThrowsAsync<TaskCanceledException>(() => buffered);
        Assert.Equal(("late", "text/plain"), (await reader.ReadLineAsync(), streamed.Content.Headers.ContentType?.MediaType));
    }

    [Fact]
    public async Task A_timeout_that_the_test_has_set_is_the_only_one()
    {
        using var client = CreateClient(_time, _ => Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK)));
        client.Timeout = Timeout.InfiniteTimeSpan;

        using var response = await client.GetAsync("http://localhost/");

        Assert.Equal(0, _time.CreatedTimerCount);
    }

    private static HttpClient CreateClient(TimeProvider time, Func<CancellationToken, Task<HttpResponseMessage>> respondAsync)
    {
        var handler = new RequestTimeoutHandler(new Server(respondAsync), _timeout, time);
        return handler.Client = new HttpClient(handler) { Timeout = RequestTimeoutHandler.ClientTimeout };
    }

    private sealed class Server(Func<CancellationToken, Task<HttpResponseMessage>> respondAsync) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            respondAsync(cancellationToken);
    }
}
