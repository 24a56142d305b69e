using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Armadillo.Testing.RequestCapture;

/// <summary>
/// Collects the response to a copy in memory, and treats it as Kestrel does. The callbacks of <c>OnStarting</c> run before the first
/// byte. From then on, the status and the headers stay as they are, even if the application throws.
/// </summary>
internal sealed class CopyResponse : IHttpResponseFeature, IDisposable
{
    private readonly Stack<(Func<object, Task> Callback, object State)> _starting = [];
    private readonly Stack<(Func<object, Task> Callback, object State)> _completed = [];
    private readonly HeaderDictionary _headers = [];
    private readonly StartingStream _content;
    private bool _hasFailedToStart;

    public CopyResponse()
    {
        Body = _content = new StartingStream(StartAsync);
        BodyFeature = new StreamResponseBodyFeature(_content);
        Headers = _headers;
    }

    public StreamResponseBodyFeature BodyFeature { get; }

    public bool HasStarted { get; private set; }

    public int StatusCode
    {
        get;
        set
        {
            ThrowIfStarted(nameof(StatusCode));
            field = value;
        }
    } = StatusCodes.Status200OK;

    public string? ReasonPhrase { get; set; }

    public IHeaderDictionary Headers { get; set; }

    public Stream Body { get; set; }

    /// <summary>Returns the status with which a server responds to an unhandled exception.</summary>
    public static int GetStatus(Exception? failure) =>
        failure is BadHttpRequestException refusal ? refusal.StatusCode : StatusCodes.Status500InternalServerError;

    public void OnStarting(Func<object, Task> callback, object state)
    {
        ThrowIfStarted(nameof(OnStarting));
        _starting.Push((callback, state));
    }

    public void OnCompleted(Func<object, Task> callback, object state) => _completed.Push((callback, state));

    /// <summary>Ends the response after the pipeline has returned.</summary>
    public async Task EndAsync()
    {
        await StartAsync().ConfigureAwait(false);
        await BodyFeature.CompleteAsync().ConfigureAwait(false);
    }

    /// <summary>Disposes the services of the request, among others.</summary>
    public async Task RunCompletionsAsync()
    {
        while (_completed.TryPop(out var entry))
        {
            // A server only logs their failures, because the caller has its response.
            await CallAsync(entry.Callback, entry.State).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        static async Task CallAsync(Func<object, Task> callback, object state) => await callback(state).ConfigureAwait(false);
    }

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

    private async Task StartAsync()
    {
        if (_hasFailedToStart)
        {
            throw new InvalidOperationException("The response has been aborted, because a callback of OnStarting has failed.");
        }

        try
        {
            while (_starting.TryPop(out var entry))
            {
                await entry.Callback(entry.State).ConfigureAwait(false);
            }
        }
        catch
        {
            _hasFailedToStart = true;
            throw;
        }

        HasStarted = _headers.IsReadOnly = true;
    }

    private void ThrowIfStarted(string member)
    {
        if (HasStarted)
        {
            throw new InvalidOperationException($"{member} cannot be set because the response has already started.");
        }
    }
}
