using System.Collections.Concurrent;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Identity.UI.Services;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;
using Xunit;

namespace Scenarios;

public sealed class Guests()
    : PostgresFixture(SqlMigration.FromSql("CREATE TABLE guests (invited bool); INSERT INTO guests VALUES (false)"));

/// <summary>An application with a fake, and with a request that reads one table twice.</summary>
public sealed class Invitations(Guests guests) : IClassFixture<Guests>
{
    [Fact]
    public async Task Invites_and_counts()
    {
        await using var database = NpgsqlDataSource.Create(guests.ConnectionString);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.Services.AddSingleton<IEmailSender, FakeSender>();
        await using var app = builder.Build();
        app.MapPost("/guests/invite", async (IEmailSender sender) =>
        {
            if (await RunAsync("SELECT invited FROM guests") is false)
            {
                await RunAsync("UPDATE guests SET invited = true");
                await sender.SendEmailAsync("ann@example.org", "Invitation", "Come");
            }
        });
        app.MapGet("/guests", async () => new
        {
            Invited = await RunAsync("SELECT count(*) FROM guests WHERE invited"),
            Others = await RunAsync("SELECT count(*) FROM guests WHERE NOT invited"),
        });
        await app.StartAsync();

        await app.GetTestClient().PostAsync("/guests/invite", null);
        await app.GetTestClient().GetAsync("/guests");

        Assert.Single(((FakeSender)app.Services.GetRequiredService<IEmailSender>()).Recipients);
        await app.StopAsync();

        async Task<object?> RunAsync(string sql)
        {
            await using var command = database.CreateCommand(sql);
            return await command.ExecuteScalarAsync();
        }
    }

    /// <summary>The stop of an application sweeps its requests, so the fake has the mails of their replays too.</summary>
    [Fact]
    public async Task Counts_the_mails_after_the_stop()
    {
        await using var database = NpgsqlDataSource.Create(guests.ConnectionString);
        var fake = new FakeSender();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.Services.AddSingleton<IEmailSender>(fake);
        await using var app = builder.Build();
        app.MapPost("/guests", async (IEmailSender sender) =>
        {
            await using var command = database.CreateCommand("INSERT INTO guests VALUES (true)");
            await command.ExecuteNonQueryAsync();
            await sender.SendEmailAsync("bob@example.org", "Welcome", "Come");
        });
        await app.StartAsync();

        await app.GetTestClient().PostAsync("/guests", null);
        await app.StopAsync();

        Assert.Single(fake.Recipients);
    }

    private sealed class FakeSender : IEmailSender
    {
        public ConcurrentQueue<string> Recipients { get; } = [];

        public Task SendEmailAsync(string email, string subject, string htmlMessage)
        {
            Recipients.Enqueue(email);
            return Task.CompletedTask;
        }
    }
}
