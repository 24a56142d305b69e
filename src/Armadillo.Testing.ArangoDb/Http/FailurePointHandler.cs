using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>Leads the requests of a test's client through a link while a failure point is set, even if its address is direct.</summary>
internal sealed class FailurePointHandler(IReadOnlyList<Instance> servers, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        base.SendAsync(Redirect(request), cancellationToken);

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        base.Send(Redirect(request), cancellationToken);

    private HttpRequestMessage Redirect(HttpRequestMessage request)
    {
        var address = request.RequestUri!;
        foreach (var server in servers)
        {
            if (server.FindFailurePointLink() is { } link && server.ClientEndpoint!.Authority == address.Authority)
            {
                request.RequestUri = new UriBuilder(address) { Port = link.Port }.Uri;
            }
        }

        return request;
    }
}
