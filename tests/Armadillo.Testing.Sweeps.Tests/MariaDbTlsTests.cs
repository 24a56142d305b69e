using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Records;
using MySqlConnector;

namespace Armadillo.Testing.Sweeps.Tests;

[Needs("mariadbd")]
[Slow]
[Collection(nameof(Maria))]
public sealed class MariaDbTlsTests(Maria maria)
{
    [Fact]
    public void An_observed_server_offers_no_TLS() => Assert.Contains("--skip-ssl", maria["db"].Plan.Arguments);

    [Fact]
    public async Task A_connection_factory_reads_only_its_own_database()
    {
        const string Tables = """
            CREATE TABLE `a``; @b` (id int AUTO_INCREMENT PRIMARY KEY, account int, FOREIGN KEY (account) REFERENCES accounts (id));
            INSERT INTO `a``; @b` (account) VALUES (2)
            """;
        var connectionString = maria["db"].Access["connectionString"];
        await using var connection = new MySqlConnection(connectionString);
        await connection.OpenAsync();
        await RunAsync(connection, Tables);
        var records = new RecordSet(wanted: null);

        await new DbConnectionRecords(() => new MySqlConnection(connectionString)).ReadAsync(records, CancellationToken.None);

        var table = records.Tables["app.a`; @b"];
        Assert.Equal(["app.a`; @b", "app.accounts"], records.Tables.Keys.Order(StringComparer.Ordinal));
        Assert.Equal("""{"id":"1","account":"2"}""", Assert.Single(table.Records));
        Assert.Equal(("id", "app.accounts"), (table.SequenceField, table.References["account"]));
        Assert.Equal(["id"], table.KeyFields);
    }

    [Fact]
    public async Task A_lost_update_its_twin_and_a_repeated_commit_get_their_verdicts_over_TLS()
    {
        var file = Path.GetTempFileName();
        try
        {
            using var key = RSA.Create(2048);
            using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
                .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
            await File.WriteAllTextAsync(file, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
            await using var system = new Encrypted(file);
            await system.StartAsync();
            var connectionString = $"{system["db"].Access["connectionString"]};SSL Mode=Required";

            var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(_ => DepositAsync(connectionString, "")));
            var result = await system.SweepRacesAsync(
                _ => DepositAsync(connectionString, "FOR UPDATE"), new RaceOptions { MaxPreemptions = 1, MaxOrders = 8, FreeRuns = 1 });
            var repeated = await Assert.ThrowsAsync<SweepException>(() => system.SweepLostResponsesAsync(
                _ => RetryAsync($"{connectionString};Pooling=false"),
                new SweepOptions { RecoveryTimeout = TimeSpan.Zero, StopAtFirstFailure = true }));

            Assert.Contains("balance=120", repeated.Message, StringComparison.Ordinal);
            Assert.Matches("(?s)with 1 preemption.*balance=110", failure.Message);
            Assert.Matches("(?s)a turn to db counted as waiting for a lock.*because it uses TLS.*turn off TLS", result.ToString());
            Assert.DoesNotContain("--skip-ssl", system["db"].Plan.Arguments);
        }
        finally
        {
            File.Delete(file);
        }
    }

    private static async Task DepositAsync(string connectionString, string locking)
    {
        await using var connection = new MySqlConnection(connectionString);
        await connection.OpenAsync();
        await RunAsync(connection, "BEGIN");
        var balance = (int)(await RunAsync(connection, $"SELECT balance FROM accounts WHERE id = 1 {locking}"))!;
        await RunAsync(connection, FormattableString.Invariant($"UPDATE accounts SET balance = {balance + 10} WHERE id = 1; COMMIT"));
    }

    private static async Task RetryAsync(string connectionString)
    {
        try
        {
            await DepositAsync(connectionString, "");
        }
        catch (Exception e) when (e is MySqlException or IOException)
        {
            await DepositAsync(connectionString, "");
        }
    }

    private static async Task<object?> RunAsync(MySqlConnection connection, string sql)
    {
        await using var command = new MySqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }

    [ObserveConnections]
    private sealed class Encrypted(string file) : ForegroundSystem(new MariaDbSpec
    {
        Name = "db",
        Arguments = [$"--ssl-cert={file}", $"--ssl-key={file}"],
        Migrations = [SqlMigration.FromSql(Schema.Accounts)],
    });
}
