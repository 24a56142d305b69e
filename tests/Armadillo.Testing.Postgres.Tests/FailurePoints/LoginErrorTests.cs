using System.Diagnostics;
using Armadillo.Testing.RequestFailures;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.FailurePoints;

[ObserveConnections]
public sealed class ObservedLogins : PostgresFixture;

/// <summary>Provokes each error for real, and then injects it.</summary>
public sealed class LoginErrorTests(PostgresServer server, TestDatabase database) : IClassFixture<ObservedLogins>
{
    [Fact]
    public async Task Too_many_connections_refuse_a_new_one_and_leave_an_open_one()
    {
        await using var open = await OpenAsync(database.ConnectionString);
        await using var administrator = await OpenAsync(server.SuperuserConnectionString);
        await RunAsync(administrator, $"ALTER DATABASE {database.Name} CONNECTION LIMIT 0");
        var real = await ObserveAsync(() => LogInAsync());
        await RunAsync(administrator, $"ALTER DATABASE {database.Name} CONNECTION LIMIT -1");

        var point = await database.FailurePoints.SetAsync(Requests.Login, PostgresErrors.TooManyConnections);

        Assert.Equal(real, await ObserveAsync(() => LogInAsync()));
        await RunAsync(open, "SELECT 1");
        Assert.Equal("login", Assert.Single(point.GetHitRequests()).Text);
    }

    [Fact]
    public async Task A_wrong_password_is_like_the_real_one()
    {
        var real = await Assert.ThrowsAsync<PostgresException>(() => LogInAsync("Password=wrong"));

        await database.FailurePoints.SetAsync(Requests.Login, PostgresErrors.WrongPassword);

        Assert.Equal(real.Message, (await Assert.ThrowsAsync<PostgresException>(() => LogInAsync())).Message);
    }

    [Fact]
    public async Task Any_request_includes_the_login_only_for_an_error_of_logins()
    {
        await database.FailurePoints.SetAsync(Requests.Any, PostgresErrors.Error("53300", "too many").AllowNoEffect());
        await LogInAsync();

        await database.FailurePoints.SetAsync(Requests.Any, PostgresErrors.TooManyConnections);
        await Assert.ThrowsAsync<PostgresException>(() => LogInAsync());
    }

    [Fact]
    [Slow]
    public async Task A_starting_server_refuses_logins_like_the_real_one_and_then_accepts_them()
    {
        var real = await LogInDuringStartAsync();

        await database.FailurePoints.SetAsync(Requests.Login, PostgresErrors.StartingUp.Times(2));

        for (var attempt = 0; attempt < 2; attempt++)
        {
            var injected = await Assert.ThrowsAsync<PostgresException>(() => LogInAsync());
            Assert.Equal((real.Severity, real.Message, real.IsTransient), (injected.Severity, injected.Message, injected.IsTransient));
        }

        await LogInAsync();
    }

    /// <summary>The start waits at one of its files, which is a pipe, until the login has failed.</summary>
    private async Task<PostgresException> LogInDuringStartAsync()
    {
        await server.Instance.StopAsync();
        var file = Directory.GetFiles(server.Instance.Directories.Data, "replorigin_checkpoint", SearchOption.AllDirectories).Single();
        var content = await File.ReadAllBytesAsync(file);
        File.Delete(file);
        using var mkfifo = Process.Start("mkfifo", ["-m", "666", file]);
        await mkfifo.WaitForExitAsync();
        var start = server.Instance.StartAsync();
        PostgresException refusal;
        await using (var pipe = await Task.Run(() => new FileStream(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite)))
        {
            refusal = await Assert.ThrowsAsync<PostgresException>(() => LogInAsync($"Port={server.Instance.Endpoint!.Port}"));
            File.Delete(file);
            await pipe.WriteAsync(content);
        }

        await start;
        return refusal;
    }

    private async Task LogInAsync(string settings = "")
    {
        await using var connection = await OpenAsync($"{database.ConnectionString};Pooling=false;{settings}");
    }
}
