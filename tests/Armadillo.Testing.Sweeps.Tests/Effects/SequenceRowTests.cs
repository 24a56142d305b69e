using System.Net;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Tests.Effects;

public sealed class SequenceRowTests
{
    [Theory]
    [InlineData(true, "no response")]
    [InlineData(false, "never arrived, web was down")]
    public void A_request_without_a_response_says_whether_the_server_was_there(bool hasReachedServer, string expected)
    {
        var target = new LinkTarget("web", 80, new IPEndPoint(IPAddress.Loopback, 80));
        var connection = new ConnectionTap(target, new HttpReader(), owner: null!) { HasReachedServer = hasReachedServer };
        var exchange = new WireExchange(connection, new ProtocolRequest(RequestKind.Write, "POST /orders"), []) { IsDelivered = true };
        var request = new WireRequest(1, 1, new RequestPattern("web", "POST /orders", ""), RequestKind.Write);

        Assert.Equal(expected, SequenceRow.Of("the test", request, response: null, RunLog.GetFate(exchange)).Outcome);
    }

    [Fact]
    public void Repeated_steps_are_folded()
    {
        SequenceRow[] pair =
            [new("web", "db", "INSERT lines", "1 row", RowStyle.Effect), new("web", "queue", "ack orders", "", RowStyle.Effect)];
        var text = new System.Text.StringBuilder();

        StepList.Append(
            text,
            [.. Enumerable.Repeat(pair, 20).SelectMany(rows => rows), SequenceRow.Remark("web", "is killed", RowStyle.Failure)],
            new Secrets.SecretMask("none"));

        Assert.Equal(
            "\n    web → db     INSERT lines  [1 row]\n    web → queue  ack orders\n    … these 2 steps 20 times\n  ✖ web is killed",
            text.ToString());
    }
}
