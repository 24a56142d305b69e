using System.Net;

namespace Armadillo.Testing.Instances;

/// <summary>
/// Replaces the timeout of an <see cref="HttpClient"/>, which would also count the time that the application spends at a breakpoint. Like
/// that timeout, it covers the headers and a body that is buffered, but not a stream that the caller reads.
/// </summary>
internal sealed class RequestTimeoutHandler(HttpMessageHandler inner, TimeSpan timeout, TimeProvider time) : DelegatingHandler(inner)
{
    /// <summary>The timeout to give the client. It outlasts any break, and no test would choose it.</summary>
    public static TimeSpan ClientTimeout { get; } = TimeSpan.FromDays(1) + TimeSpan.FromTicks(1);

    /// <summary>The client. Once a test has set its timeout, only that one applies.</summary>
    public HttpClient? Client { get; set; }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (Client?.Timeout != ClientTimeout)
        {
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }

        var limit = new Limit(Deadline.After(timeout, time), timeout);
        HttpResponseMessage response = null!;
        await limit.RunAsync(async token => response = await base.SendAsync(request, token).ConfigureAwait(false), cancellationToken)
            .ConfigureAwait(false);
        response.Content = new LimitedContent(response.Content, limit);
        return response;
    }

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        Task.Run(() => SendAsync(request, cancellationToken), CancellationToken.None).GetAwaiter().GetResult();

    private sealed record Limit(Deadline Deadline, TimeSpan Timeout)
    {
        /// <exception cref="TaskCanceledException">The time is up. As from a client, the inner exception is a timeout.</exception>
        public async Task RunAsync(Func<CancellationToken, Task> workAsync, CancellationToken cancellationToken)
        {
            using var source = Deadline.CreateTokenSource(cancellationToken);
            try
            {
                await workAsync(source.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException e) when (source.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
            {
                var message = FormattableString.Invariant(
                    $"The request was canceled after {Timeout.TotalSeconds} seconds. To allow more, set HttpClient.Timeout.");
                throw new TaskCanceledException(message, new TimeoutException(e.Message, e));
            }
        }
    }

    private sealed class LimitedContent : HttpContent
    {
        private readonly HttpContent _inner;
        private readonly Limit _limit;

        public LimitedContent(HttpContent inner, Limit limit)
        {
            (_inner, _limit) = (inner, limit);
            foreach (var (name, values) in inner.Headers.NonValidated)
            {
                Headers.TryAddWithoutValidation(name, values);
            }
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
            _limit.RunAsync(token => _inner.CopyToAsync(stream, context, token), cancellationToken);

        protected override void SerializeToStream(Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
            Task.Run(() => SerializeToStreamAsync(stream, context, cancellationToken), CancellationToken.None).GetAwaiter().GetResult();

        protected override Task<Stream> CreateContentReadStreamAsync() => _inner.ReadAsStreamAsync();

        protected override Task<Stream> CreateContentReadStreamAsync(CancellationToken cancellationToken) =>
            _inner.ReadAsStreamAsync(cancellationToken);

        protected override Stream CreateContentReadStream(CancellationToken cancellationToken) => _inner.ReadAsStream(cancellationToken);

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing)
            {
                _inner.Dispose();
            }

            base.Dispose(disposing);
        }
    }
}
