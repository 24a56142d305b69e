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

        Assert.Equal(expected, SequenceRow.Of("the test", exchange).Outcome);
    }
}
