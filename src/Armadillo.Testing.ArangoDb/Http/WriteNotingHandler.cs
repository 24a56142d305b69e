using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>Tells the leftover check who writes, because code that has stored a client never asks the fixture again.</summary>
internal sealed class WriteNotingHandler(Topology topology, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        NoteIfWriting(request);
        return base.SendAsync(request, cancellationToken);
    }

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        NoteIfWriting(request);
        return base.Send(request, cancellationToken);
    }

    private void NoteIfWriting(HttpRequestMessage request)
    {
        if (request.Method == HttpMethod.Post || request.Method == HttpMethod.Put)
        {
            topology.NoteWriteOfCaller();
        }
    }
}
