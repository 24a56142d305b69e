using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Armadillo.Testing.RequestCapture;

/// <summary>Collects the response to a copy in memory, and runs the callbacks that a server would.</summary>
internal sealed class CopyResponse : HttpResponseFeature, IDisposable
{
    private readonly Stack<(Func<object, Task> Callback, object State)> _starting = [];
    private readonly Stack<(Func<object, Task> Callback, object State)> _completed = [];
    private readonly MemoryStream _content = new();

    public CopyResponse()
    {
        Body = _content;
        BodyFeature = new StreamResponseBodyFeature(_content);
    }

    public StreamResponseBodyFeature BodyFeature { get; }

    /// <summary>Middleware that handles errors looks at this before it replaces a response.</summary>
    public override bool HasStarted => _content.Length > 0;

    public override void OnStarting(Func<object, Task> callback, object state) => _starting.Push((callback, state));

    public override void OnCompleted(Func<object, Task> callback, object state) => _completed.Push((callback, state));

    public async Task EndAsync()
    {
        await RunAsync(_starting).ConfigureAwait(false);
        await BodyFeature.CompleteAsync().ConfigureAwait(false);
    }

    /// <summary>Disposes the services of the request, among others.</summary>
    public Task RunCompletionsAsync() => RunAsync(_completed);

    public HttpResponseMessage ToMessage()
    {
        var message = new HttpResponseMessage((HttpStatusCode)StatusCode) { Content = new ByteArrayContent(_content.ToArray()) };
        foreach (var (name, values) in Headers)
        {
            if (!message.Headers.TryAddWithoutValidation(name, values.ToArray()))
            {
                message.Content.Headers.TryAddWithoutValidation(name, values.ToArray());
            }
        }

        return message;
    }

    public void Dispose() => _content.Dispose();

    private static async Task RunAsync(Stack<(Func<object, Task> Callback, object State)> callbacks)
    {
        while (callbacks.TryPop(out var entry))
        {
            await entry.Callback(entry.State).ConfigureAwait(false);
        }
    }
}
