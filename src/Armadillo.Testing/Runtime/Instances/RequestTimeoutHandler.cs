namespace Armadillo.Testing.Instances;

/// <summary>
/// Puts off the timeout of an <see cref="HttpClient"/> by the time that was spent at breakpoints. The client keeps its own timeout, because
/// a handler cannot tell the reads that it covers, as in <c>GetFromJsonAsync</c>, from those of a stream that the caller has opened.
/// </summary>
/// <param name="inner">Sends the requests.</param>
/// <param name="timeout">The timeout that the library has given the client.</param>
/// <param name="realTime">The clock of that timeout.</param>
/// <param name="runningTime">A clock that stands still at breakpoints.</param>
internal sealed class RequestTimeoutHandler(HttpMessageHandler inner, TimeSpan timeout, TimeProvider realTime, TimeProvider runningTime)
    : DelegatingHandler(inner)
{
    /// <summary>The client. A timeout that a test has set on it is not put off.</summary>
    public HttpClient? Client { get; set; }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (Client?.Timeout != timeout)
        {
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }

        var limit = new RequestTimeout(timeout, realTime, runningTime);
        HttpResponseMessage response = null!;
        await limit.RunAsync(async token => response = await base.SendAsync(request, token).ConfigureAwait(false), cancellationToken)
            .ConfigureAwait(false);
        response.Content = new TimedContent(response.Content, limit);
        return response;
    }

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        Task.Run(() => SendAsync(request, cancellationToken), CancellationToken.None).GetAwaiter().GetResult();
}
