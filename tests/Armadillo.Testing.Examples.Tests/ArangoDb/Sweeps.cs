using System.Net.Http.Headers;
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
            var accounts = await PostAsync(client, "/_api/cursor", """{ "query": "FOR a IN accounts RETURN a" }""", token);
            if (accounts["result"]!.AsArray().Count == 0)
            {
                await PostAsync(client, "/_api/document/accounts", """{ "owner": "ada" }""", token);
            }
        }));

        Assert.True(failure.Findings == SweepFindings.WrongData, failure.Message);
        Assert.Contains("owner=", failure.Message, StringComparison.Ordinal);
    }

    private static async Task<JsonObject> PostAsync(HttpClient client, string path, string json, CancellationToken cancellationToken)
    {
        using var content = new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await client.PostAsync(path, content, cancellationToken);
        var body = await response.Content.ReadAsStringAsync(cancellationToken);
        Assert.True(response.IsSuccessStatusCode, body);
        return JsonNode.Parse(body)!.AsObject();
    }
}
