using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Npgsql;

namespace Examples.Postgres.Faults;

#region docs/faults/faults.md
public sealed class Till() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE sales (id int)"));

public sealed class LostResponseTests(Till till, IFaults faults) : IClassFixture<Till>
{
    [Fact]
    public async Task A_sale_is_stored_although_the_client_times_out()
    {
        await using var source = NpgsqlDataSource.Create($"{till.ConnectionString};Command Timeout=1");
        await using var insert = source.CreateCommand("INSERT INTO sales VALUES (1)");
        await using var count = source.CreateCommand("SELECT count(*) FROM sales");

        await using (await faults.DropResponsesAsync(till.Server.Instance.Connections.StartingAt("INSERT")))
        {
            await Assert.ThrowsAsync<NpgsqlException>(() => insert.ExecuteNonQueryAsync());
        }

        Assert.Equal(1L, await count.ExecuteScalarAsync());
    }
}
#endregion

#region docs/faults/faults.md
[AllowDiskFaults]
public sealed class Archive() : SystemFixture(new PostgresSpec { Name = "db" });

public sealed class FullDiskTests(Archive archive, TestDatabase database, IFaults faults) : IClassFixture<Archive>
{
    [Fact]
    public async Task An_import_fails_when_the_disk_is_full()
    {
        await using var fault = await faults.FillDiskAsync(archive["db"]);

        var error = await Assert.ThrowsAsync<PostgresException>(
            () => database.ExecuteAsync("SELECT generate_series(1, 9999) INTO numbers"));

        Assert.Equal(PostgresErrorCodes.DiskFull, error.SqlState);
    }
}
#endregion
