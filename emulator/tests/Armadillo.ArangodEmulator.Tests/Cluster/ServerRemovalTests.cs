using System.Net;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Authentication;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Http;
using Microsoft.AspNetCore.Http;

namespace Armadillo.ArangodEmulator.Tests.Cluster;

[Slow]
public sealed class ServerRemovalTests
{
    private const string Route = "/_admin/cluster/removeServer";

    [Fact]
    public async Task Without_retries_the_health_of_a_server_is_read_only_once()
    {
        var agency = new HealthyAgency();
        var failurePoints = new ArangodEmulator.Debugging.FailurePoints(new Random(1));
        failurePoints.Add(ArangodEmulator.Debugging.FailurePoints.RemoveServerNoRetry);
        using var body = new MemoryStream("\"PRMR-1\""u8.ToArray());
        var context = new DefaultHttpContext { Request = { Method = "POST", Body = body, ContentLength = body.Length } };

        await ServerRemoval.HandleAsync(
            new ServerRequest(context, Identity.Superuser, "_system", Route, Route, []),
            new AgencyClient(agency, ["tcp://127.0.0.1:1"], "CRDN-1", TimeProvider.System),
            failurePoints,
            TimeProvider.System);

        Assert.Equal((412, 1), (context.Response.StatusCode, agency.Reads));
    }

    /// <summary>Always reports the server as GOOD.</summary>
    private sealed class HealthyAgency : IPeerClient
    {
        public int Reads { get; private set; }

        public Task<PeerAnswer> SendAsync(
            HttpMethod method, string endpoint, string pathAndQuery, JsonNode? body, TimeSpan timeout, CancellationToken cancellationToken,
            IHeaderDictionary? client = null)
        {
            Reads++;
            var tree = JsonNode.Parse("""[{"arango":{"Supervision":{"Health":{"PRMR-1":{"Status":"GOOD"}}}}}]""");
            return Task.FromResult(new PeerAnswer(HttpStatusCode.OK, tree, null));
        }
    }
}
