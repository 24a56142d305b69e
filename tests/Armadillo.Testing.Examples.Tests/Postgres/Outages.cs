using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Npgsql;

namespace Examples.Postgres.Outages;

[ObserveConnections]
public sealed class ObservedServer : PostgresFixture;

/// <summary>The faults of Incidents.md in the documentation tests.</summary>
public sealed class OutageTests(PostgresServer server, IFaults faults) : IClassFixture<ObservedServer>
{
    [Theory]
    [InlineData("crash", false)]
    [InlineData("restart", false)]
    [InlineData("reset", false)]
    [InlineData("silence", true)]
    public async Task An_open_connection_breaks_or_times_out(string incident, bool timesOut)
    {
        var instance = server.Instance;
        await using var connection = new NpgsqlConnection($"{server.ConnectionString};Pooling=false;Cancellation Timeout=-1");
        await using var command = new NpgsqlCommand("SELECT 1", connection) { CommandTimeout = timesOut ? 1 : 60 };
        await connection.OpenAsync();

        await (incident switch
        {
            "crash" => faults.KillAsync(instance),
            "restart" => instance.RestartAsync(),
            "reset" => faults.ResetConnectionsAsync(instance),
            _ => faults.DropAsync(instance.Connections.Open()),
        });

        var error = await Assert.ThrowsAnyAsync<NpgsqlException>(command.ExecuteScalarAsync);
        Assert.Equal(timesOut, error.InnerException is TimeoutException);
    }

    [Theory]
    [InlineData("refusal")]
    [InlineData("hang")]
    [InlineData("delay")]
    public async Task A_new_connection_fails(string incident)
    {
        var instance = server.Instance;
        await using var connection = new NpgsqlConnection($"{server.ConnectionString};Pooling=false;Timeout=2");

        await (incident switch
        {
            "refusal" => faults.RefuseConnectionsAsync(instance),
            "hang" => faults.SuspendAsync(instance),
            _ => faults.DelayAsync(instance, TimeSpan.FromMinutes(1)),
        });

        await Assert.ThrowsAsync<NpgsqlException>(connection.OpenAsync);
    }
}
