using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Logging;
using Npgsql;
using Xunit;

namespace Scenarios.LateAddress;

public sealed class Sleeper() : ServerFixture("sleep", "1000");

/// <summary>Its application reads the connection string only in a request, while a test with other servers is running.</summary>
public sealed class Sender(Postgres postgres) : IClassFixture<Postgres>
{
    internal static TaskCompletionSource IsOtherRunning { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal static TaskCompletionSource HasSent { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task Sends()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        await using var app = builder.Build();
        app.MapPost("/accounts", async () =>
        {
            await using var database = NpgsqlDataSource.Create(postgres.ConnectionString);
            await using var command = database.CreateCommand("INSERT INTO accounts (id) VALUES (1) ON CONFLICT DO NOTHING");
            await command.ExecuteNonQueryAsync();
        });
        await app.StartAsync();

        await IsOtherRunning.Task;
        using var response = await app.GetTestClient().PostAsync("/accounts", null);
        HasSent.SetResult();
        await app.StopAsync();
    }
}

public sealed class Other(Sleeper sleeper) : IClassFixture<Sleeper>
{
    [Fact]
    public async Task Runs_meanwhile()
    {
        Assert.Single(sleeper.Topology.Instances);
        Sender.IsOtherRunning.SetResult();
        await Sender.HasSent.Task;
    }
}
