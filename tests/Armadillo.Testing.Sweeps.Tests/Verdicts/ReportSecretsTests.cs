using Armadillo.Testing.Sweeps.Verdicts;
using Npgsql;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

public sealed class ReportSecretsTests
{
    [Theory]
    [InlineData("INSERT INTO calls (id, \"ApiKey\", note) VALUES (f(1, 2), 'open sesame', 'green tea')", "")]
    [InlineData("INSERT INTO `calls` (`note`, `token`) VALUES ('a, (b', NULL), ('green tea', crypt('open sesame'))", "")]
    [InlineData("INSERT INTO calls (note, secret) SELECT 'green tea', 'open sesame, and so o…", "")]
    [InlineData("SELECT 'green tea' FROM users AS u WHERE u.\"PasswordHash\" = 'open sesame'", "")]
    [InlineData("UPDATE users SET note = 'green tea', token = 'it''s open sesame' RETURNING token", "")]
    [InlineData("UPDATE users SET settings = '{\"apiKey\":\"open sesame\",\"item\":\"green tea\"}'", "")]
    [InlineData("CALL save('green tea', 'Zq7sesame2Xc9Vb4Nt6')", "")]
    [InlineData("find users { \"item\" : \"green tea\", \"auth.token\" : { \"$eq\" : \"open sesame\" } }", "")]
    [InlineData("HSET user:1 api_key open-sesame item green tea", "")]
    [InlineData("SETEX green tea:token 3600 open-sesame", "")]
    [InlineData("GET green tea:token", "open-sesame")]
    [InlineData("POST /green tea/Zq7sesame2Xc9Vb4Nt6/send", "200")]
    public void A_secret_in_a_request_is_hidden_and_other_values_stay(string text, string outcome)
    {
        var row = Hide(text, outcome);

        Assert.DoesNotContain("sesame", row.Text + row.Outcome, StringComparison.Ordinal);
        Assert.Contains("green tea", row.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("INSERT INTO t (token) VALUES (gen_random_uuid()) ON CONFLICT (id) DO UPDATE SET token = excluded.token")]
    [InlineData("UPDATE users SET password = 'password' RETURNING token RETURNING")]
    [InlineData("update token { \"_id\" : ObjectId(\"65a1b2c3d4e5f60718293a4b\"), \"token\" : NumberLong(12345678) }")]
    public void A_request_without_a_secret_is_unchanged(string text) => Assert.Equal(text, Hide(text, "1 document").Text);

    private static SequenceRow Hide(string text, string outcome)
    {
        var (secrets, row) = (new ReportSecrets(), new SequenceRow("A", "db", text, outcome, RowStyle.Plain));
        secrets.Learn(new InvalidOperationException(), [row]);
        return secrets.Hide(row);
    }
}

[Needs("postgres", "redis-server")]
public sealed class ReportedSecretTests(Stores stores) : IClassFixture<Stores>
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_secret_that_only_a_correct_row_gives_away_is_in_no_message_diagram_or_event(bool isRace)
    {
        await using var source = NpgsqlDataSource.Create(stores["db"].Access["connectionString"]);
        var secret = string.Join('\n', Enumerable.Repeat("open sesame", 30));

        var failure = await Assert.ThrowsAsync<SweepException>(() => isRace
            ? (Task)stores.SweepRacesAsync(DepositAsync, new RaceOptions { FreeRuns = 0 })
            : stores.SweepLostResponsesAsync(DepositAsync, new SweepOptions { RecoveryTimeout = TimeSpan.Zero }));

        var files = Directory.GetFiles(stores.Topology.Workspace.Directory, "sweep-*").Select(File.ReadAllText);
        var report = failure.Message + failure.DrawRuns?.Invoke() + string.Concat(files);
        Assert.Contains("green tea", report, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", report, StringComparison.Ordinal);

        async Task<object> DepositAsync(CancellationToken token)
        {
            await using var read = source.CreateCommand("SELECT balance FROM accounts WHERE id = 1 AND $1 <> 'green tea'");
            read.Parameters.AddWithValue(secret);
            await using var write = source.CreateCommand("UPDATE accounts SET balance = $1 WHERE id = 1");
            write.Parameters.AddWithValue((int)(await read.ExecuteScalarAsync(token))! + 10);
            try
            {
                await write.ExecuteNonQueryAsync(token);
                return new { PrivateKey = secret };
            }
            catch (NpgsqlException)
            {
                return await DepositAsync(token);
            }
        }
    }
}
