using System.Collections.Concurrent;
using System.Data.Common;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Logging;

namespace Scenarios;

/// <summary>An application with requests that are hard to sweep. Each server gets routes of its own.</summary>
public static class Accounts
{
    public const string Schema = """
        CREATE TABLE accounts (id int PRIMARY KEY, logins int NOT NULL DEFAULT 0, password varchar(50));
        CREATE TABLE sessions (account int, password varchar(100));
        """;

    public static async Task<WebApplication> StartAsync(string prefix, DbDataSource database)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        var app = builder.Build();
        var routes = app.MapGroup(prefix);
        var codes = new ConcurrentDictionary<string, bool> { ["once"] = true };
        routes.MapPost("/accounts", () => RunAsync("INSERT INTO accounts (id) VALUES (1)"));
        routes.MapGet("/visit", async () =>
            await RunAsync($"UPDATE accounts SET logins = {await RunAsync("SELECT logins + 1 FROM accounts")}"));
        routes.MapPost("/login", async (Login login, HttpRequest request) =>
        {
            var basic = Encoding.UTF8.GetString(Convert.FromBase64String($"{request.Headers.Authorization}".Split(' ')[^1]));
            if (await RunAsync("SELECT account FROM sessions") is null)
            {
                await RunAsync($"INSERT INTO sessions VALUES (1, '{login.Password} {basic.Split(':')[^1]} {request.Cookies["s"]}')");
            }
        });
        routes.MapPost("/confirm", async (string code) =>
            codes.TryRemove(code, out _) ? Results.Ok(await RunAsync("UPDATE accounts SET password = 'confirmed'")) : Results.NotFound());
        routes.MapPost("/watch", async (HttpResponse response) =>
        {
            await RunAsync("UPDATE accounts SET logins = 9");
            response.ContentType = "text/event-stream";
        });
        await app.StartAsync();
        return app;

        async Task<object?> RunAsync(string sql)
        {
            await using var command = database.CreateCommand(sql);
            return await command.ExecuteScalarAsync();
        }
    }
}

public sealed record Login(string Password);
