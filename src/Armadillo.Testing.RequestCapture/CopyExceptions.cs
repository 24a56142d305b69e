using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Armadillo.Testing.Sweeps;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;

namespace Armadillo.Testing.RequestCapture;

/// <summary>
/// Collects the exceptions of one copy. Filters, middleware and the developer page turn an exception into a response without a common
/// trace, so this listens to the runtime. The execution context tells the exceptions of the copy from those of its rival.
/// </summary>
internal sealed class CopyExceptions : IDisposable
{
    private readonly AsyncLocal<bool> _isInCopy = new() { Value = true };
    private readonly ConcurrentQueue<Exception> _thrown = [];
    private readonly CopyResponse _response;

    public CopyExceptions(CopyResponse response)
    {
        _response = response;
        AppDomain.CurrentDomain.FirstChanceException += OnThrown;
    }

    /// <summary>Adds the exceptions to a response if it is a server error.</summary>
    /// <param name="message">The response.</param>
    /// <param name="context">The context of the copy.</param>
    /// <param name="unhandled">The exception that has left the pipeline; null for none.</param>
    public HttpResponseMessage AddTo(HttpResponseMessage message, HttpContext context, Exception? unhandled = null)
    {
        if ((int)message.StatusCode >= StatusCodes.Status500InternalServerError)
        {
            ResponseExceptions.Set(message, unhandled ?? context.Features.Get<IExceptionHandlerFeature>()?.Error, [.. _thrown]);
        }

        return message;
    }

    public void Dispose() => AppDomain.CurrentDomain.FirstChanceException -= OnThrown;

    private void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (_isInCopy.Value && !_response.HasStarted)
        {
            _thrown.Enqueue(thrown.Exception);
        }
    }
}
