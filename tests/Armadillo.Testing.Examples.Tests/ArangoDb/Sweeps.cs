using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.FailurePoints;

namespace Examples.ArangoDb.Sweeps;

[ObserveConnections]
public sealed class Bank() : SystemFixture(new SingleServerSpec { Name = "db", ResetData = true })
{
    protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
        GetServer<ArangoServer>().CreateCollectionAsync("accounts", cancellationToken: cancellationToken);
}

public sealed class SweepTests(Bank bank) : IClassFixture<Bank>
{
    [Fact]
    public async Task A_check_before_an_insert_is_a_race()
    {
        var access = bank["db"].Access;
        using var client = new HttpClient { BaseAddress = new Uri(access["url"]) };
        var login = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{access["user"]}:{access["password"]}"));
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", login);

        var failure = await Assert.ThrowsAsync<SweepException>(() => bank.SweepRacesAsync(async token =>
        {
            using var query = await client.PostAsJsonAsync("/_api/cursor", new { query = "FOR a IN accounts RETURN a" }, token);
            if ((await query.Content.ReadFromJsonAsync<JsonObject>(token))!["result"]!.AsArray().Count == 0)
            {
                using var insert = await client.PostAsJsonAsync("/_api/document/accounts", new { owner = "ada" }, token);
            }
        }));

        Assert.Contains("owner=", failure.Message, StringComparison.Ordinal);
        Assert.Equal(SweepFindings.WrongData, failure.Findings);
    }
}
