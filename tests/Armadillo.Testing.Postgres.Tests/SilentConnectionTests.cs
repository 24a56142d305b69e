using System.Diagnostics;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

[AllowLinkFaults]
[ObserveConnections]
public sealed class SilentShop() : UncachedFixture("CREATE TABLE orders (id int)");

[Slow]
public sealed class SilentConnectionTests(PostgresServer postgres, TestDatabase database, IFaults faults) : IClassFixture<SilentShop>
{
    private const string Silence = "TimeoutException, Closed, 0 orders";

    [Fact]
    public async Task A_silent_connection_is_like_one_whose_server_process_hangs()
    {
        var server = postgres.Instance;
        await using var hanging = await OpenAsync();
        var pid = hanging.ProcessID;
        await SignalAsync("STOP", pid);
        var real = await ObserveAsync(hanging);
        await SignalAsync("TERM", pid);
        await SignalAsync("CONT", pid);
        await using var silent = await OpenAsync();

        await faults.DropAsync(server.Connections.Open());

        Assert.Equal(Silence, real);
        Assert.Equal(real, await ObserveAsync(silent));
    }

    [Fact]
    public async Task The_client_does_not_learn_that_the_server_has_restarted()
    {
        await using var connection = await OpenAsync();
        await faults.DropAsync(postgres.Instance.Connections.Open());

        await postgres.Instance.KillAsync();
        await postgres.Instance.StartAsync();

        Assert.Equal(Silence, await ObserveAsync(connection));
    }

    [Fact]
    public async Task A_connection_that_cancels_a_command_takes_no_place()
    {
        await using var first = await OpenAsync();
        await using var second = await OpenAsync();

        var fault = await faults.DropAsync(postgres.Instance.Connections.Open().Next(2));

        Assert.Equal(Silence, await ObserveAsync(first));
        Assert.Equal(Silence, await ObserveAsync(second));
        Assert.Equal("drop of the next 2 open connections to postgres", fault.ToString());
    }

    [Fact]
    public async Task Open_connections_are_not_new_and_cannot_be_refused()
    {
        var connections = postgres.Instance.Connections;

        Assert.Throws<InvalidOperationException>(() => connections.Open().New());
        Assert.Throws<InvalidOperationException>(() => connections.New().Open());
        await Assert.ThrowsAsync<ArgumentException>(() => faults.RefuseConnectionsAsync(connections.Open()));
    }

    private static async Task SignalAsync(string signal, int pid)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -{signal} {pid}"]);
        await kill.WaitForExitAsync();
        Assert.Equal(0, kill.ExitCode);
    }

    private async Task<NpgsqlConnection> OpenAsync()
    {
        var connection = new NpgsqlConnection($"{database.ConnectionString};Pooling=false;Cancellation Timeout=100");
        await connection.OpenAsync();
        return connection;
    }

    private async Task<string> ObserveAsync(NpgsqlConnection connection)
    {
        await using var insert = new NpgsqlCommand("INSERT INTO orders VALUES (1)", connection) { CommandTimeout = 1 };
        var error = await Assert.ThrowsAsync<NpgsqlException>(insert.ExecuteNonQueryAsync);
        await using var fresh = await OpenAsync();
        await using var count = new NpgsqlCommand("SELECT count(*) FROM orders", fresh);
        return $"{error.InnerException?.GetType().Name}, {connection.State}, {await count.ExecuteScalarAsync()} orders";
    }
}
