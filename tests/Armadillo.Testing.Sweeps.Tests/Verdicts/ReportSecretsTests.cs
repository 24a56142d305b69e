using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Tests.Readers;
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

    [Theory]
    [InlineData("INSERT INTO calls (id, \"ApiKey\", note) VALUES (f(1, 2), 'it''s open sesame', 'green tea')")]
    [InlineData("-- it's a tag\nINSERT INTO calls (secret, note) VALUES (E'open\\tsesame', 'green tea')")]
    [InlineData("SELECT 'green tea' FROM users WHERE token IN ('none', $$open sesame$$)")]
    [InlineData("SELECT 'green tea' FROM users /* token = 'open sesame' */")]
    [InlineData("DO $$ BEGIN UPDATE users SET note = 'green tea', token = 'open sesame'; END $$")]
    [InlineData("DO $$ BEGIN INSERT INTO users (note, password) VALUES ('green tea', 'open sesame'); END $$")]
    [InlineData("SELECT 'green tea' /* insert into users (name, password) values ('ann', 'open sesame') */")]
    [InlineData("UPDATE users SET note = 'green tea', card_number = 'open sesame', token = excluded.token")]
    public void A_secret_in_a_statement_is_hidden_and_other_values_stay(string sql)
    {
        var text = Hide(SqlStatementTests.Read(sql), "1 row").Text;

        Assert.DoesNotContain("sesame", text, StringComparison.Ordinal);
        Assert.Contains("green tea", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_secret_that_only_the_outline_of_a_wide_statement_shows_is_hidden()
    {
        var request = SqlStatementTests.Read($"UPDATE users SET note = '{new string('x', 300_000)}' WHERE token = 'open sesame'");
        var (secrets, row) = (new ReportSecrets(), SequenceRow.Of("A", Transcript.Describe(request), response: null));

        secrets.Learn(new InvalidOperationException(), [row]);

        Assert.Equal("UPDATE users SET … WHERE token = '***'", secrets.Hide(row.Request!.Outline));
    }

    [Fact]
    public void The_id_of_a_record_is_shown_although_it_looks_random()
    {
        const string Id = "65a1b2c3d4e5f60718293a4b";
        var request = new ProtocolRequest(RequestKind.Read, "find users")
        {
            Text = $"find users ObjectId(\"{Id}\")",
            ReadStatements = () => [new RequestStatement(StatementOperation.Read) { Values = [new(Id) { IsRecordId = true }] }],
        };

        Assert.Equal(request.Text, Hide(request, "1 document").Text);
    }

    /// <summary>Hides the secrets of a request whose reader provides only its text.</summary>
    private static SequenceRow Hide(string text, string outcome) =>
        Hide(new ProtocolRequest(RequestKind.Write, "request") { Text = text }, outcome);

    private static SequenceRow Hide(ProtocolRequest request, string outcome)
    {
        var (secrets, row) = (new ReportSecrets(), SequenceRow.Of("A", Transcript.Describe(request), new ProtocolResponse(outcome)));
        secrets.Learn(new InvalidOperationException(), [row]);
        return secrets.Hide(row);
    }
}

[Needs("postgres")]
[Collection(nameof(Ledger))]
public sealed class ReportedSecretTests(Ledger system)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_secret_that_only_a_correct_row_gives_away_is_in_no_message_diagram_or_event(bool isRace)
    {
        await using var source = NpgsqlDataSource.Create(system["db"].Access["connectionString"]);
        var secret = string.Join('\n', Enumerable.Repeat("open sesame", 30));

        var failure = await Assert.ThrowsAsync<SweepException>(() => isRace
            ? (Task)system.SweepRacesAsync(DepositAsync, new RaceOptions { FreeRuns = 0 })
            : system.SweepLostResponsesAsync(DepositAsync, new SweepOptions { RecoveryTimeout = TimeSpan.Zero }));

        var files = Directory.GetFiles(system.Topology.Workspace.Directory, "sweep-*").Select(File.ReadAllText);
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
