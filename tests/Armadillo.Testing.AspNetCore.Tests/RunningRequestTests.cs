using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Armadillo.Testing.AspNetCore.Tests;

public sealed class RunningRequestTests
{
    private readonly TaskCompletionSource _hasArrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationToken _order;
    private CancellationToken _stream;

    [Fact]
    public async Task A_request_ends_with_its_test_unless_it_has_become_a_stream()
    {
        await using var tests = new TestSeries<Scripted>(() => new Scripted().With(ServeAsync));
        using var subscription = new HttpRequestMessage(HttpMethod.Post, "/events");
        HttpResponseMessage? events = null;
        Task? order = null;

        var output = await tests.RunAsync(async () =>
        {
            var client = tests.Fixture.CreateDefaultClient();
            events = await client.SendAsync(subscription, HttpCompletionOption.ResponseHeadersRead);
            order = client.PostAsync("/orders", content: null);
            await _hasArrived.Task;
        });

        using var closesEvents = events;
        Assert.Contains("a request that the application was still handling was aborted", output, StringComparison.Ordinal);
        await Assert.ThrowsAnyAsync<Exception>(() => order!);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.Delay(Timeout.Infinite, _order));
        Assert.False(_stream.IsCancellationRequested);
    }

    private Task ServeAsync(WebApplicationBuilder builder)
    {
        var app = builder.Build();
        app.MapPost("/orders", (CancellationToken token) =>
        {
            _order = token;
            _hasArrived.SetResult();
            return Task.Delay(Timeout.Infinite, token);
        });
        app.MapPost("/events", async (HttpResponse response, CancellationToken token) =>
        {
            _stream = token;
            await response.Body.FlushAsync(token);
            await Task.Delay(Timeout.Infinite, token);
        });
        return app.RunAsync();
    }
}
