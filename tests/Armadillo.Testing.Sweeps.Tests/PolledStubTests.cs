using System.Net.Http.Json;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Armadillo.Testing.Sweeps.Tests;

/// <summary>A database, and a stub that accepts every call.</summary>
[ObserveConnections]
public sealed class QueueStub() : ForegroundSystem(Schema.Database, new CallbackServerSpec("queue", StartStubAsync))
{
    private static async Task<StartedServer> StartStubAsync(CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var stub = builder.Build();
        stub.Run(context => context.Request.Body.CopyToAsync(Stream.Null));
        await stub.StartAsync(cancellationToken);
        return new StartedServer(new Uri(stub.Urls.Single())) { Stop = stub.StopAsync, Reset = _ => Task.CompletedTask };
    }
}

/// <summary>As with SQS, the polls of a consumer and the message of the action are all <c>POST /</c>.</summary>
[Collection(nameof(QueueStub))]
public sealed class PolledStubTests(QueueStub system, TestDatabase database) : IAsyncLifetime, IDisposable
{
    private static readonly SweepOptions _options = new() { RecoveryTimeout = TimeSpan.Zero };

    private readonly HttpClient _client = new();
    private readonly PeriodicTimer _timer = new(TimeSpan.FromMilliseconds(20));
    private Task _polling = Task.CompletedTask;

    public async Task InitializeAsync()
    {
        _client.BaseAddress = new Uri(system["queue"].Access["url"]);
        await PollAsync();
        _polling = KeepPollingAsync();
    }

    public async Task DisposeAsync()
    {
        _timer.Dispose();
        await _polling;
    }

    public void Dispose()
    {
        _timer.Dispose();
        _client.Dispose();
    }

    [Fact]
    public async Task A_lost_message_is_found_beside_a_poller()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(
            () => system.SweepLostResponsesAsync(token => SellAsync(retries: false, token), _options));

        Assert.Equal(["after INSERT charges"], failure.BrokenPoints);
        Assert.Contains("POST /", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_message_of_correct_code_is_a_point_and_is_compared_and_the_polls_are_not()
    {
        var points = await system.SweepLostResponsesAsync(token => SellAsync(retries: true, token), _options);

        Assert.Equal(["after INSERT charges", "after POST /"], points);
        Assert.Equal(["charges", "queue"], points.Compared);
    }

    private async Task SellAsync(bool retries, CancellationToken cancellationToken)
    {
        const string Insert = "INSERT INTO charges VALUES ('sale') ON CONFLICT DO NOTHING";
        try
        {
            await database.ExecuteAsync(Insert, cancellationToken: cancellationToken);
        }
        catch (NpgsqlException) when (retries)
        {
            await database.ExecuteAsync(Insert, cancellationToken: cancellationToken);
        }

        await SendAsync("SendMessage", new { QueueUrl = "sales", MessageBody = "sale" });
    }

    private async Task KeepPollingAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            await PollAsync();
        }
    }

    private Task PollAsync() => SendAsync("ReceiveMessage", new { QueueUrl = "sales", ReceiveRequestAttemptId = Guid.NewGuid() });

    private async Task SendAsync(string operation, object body)
    {
        using var content = JsonContent.Create(body);
        content.Headers.Add("X-Amz-Target", $"AmazonSQS.{operation}");
        try
        {
            using var response = await _client.PostAsync("/", content);
        }
        catch (HttpRequestException)
        {
            // The sweep loses only responses, so the call has arrived.
        }
    }
}
