using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>Tells the leftover check and the reset who writes, because code with a stored client never asks the fixture again.</summary>
internal sealed class WriteNotingHandler(Topology topology, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        NoteCaller(request);
        return base.SendAsync(request, cancellationToken);
    }

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        NoteCaller(request);
        return base.Send(request, cancellationToken);
    }

    private void NoteCaller(HttpRequestMessage request)
    {
        topology.NoteSender(request);
        if (request.Method == HttpMethod.Post || request.Method == HttpMethod.Put)
        {
            topology.NoteWriteOfCaller();
        }
    }
}
