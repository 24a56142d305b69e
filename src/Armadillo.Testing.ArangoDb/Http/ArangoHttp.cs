using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.Kits;
using Flurl.Http;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>Sends requests with the superuser token.</summary>
internal sealed class ArangoHttp(HttpClient client, string? token)
{
    /// <summary>Far larger than the agency's state in any test. An endless response would otherwise fill the memory of the test host.</summary>
    private const int MaxResponseBytes = 64 * 1024 * 1024;

    // Flurl sets the timeout of its client, which throws once a client has been used; this one is shared with other requests and probes.
    private readonly FlurlClient _client =
        new FlurlClient(LoopbackHttp.CreateClient(new ForwardingHandler(client))).AllowAnyHttpStatus().WithAutoRedirect(false);

    /// <summary>Sends a GET request. One without an answer is no error.</summary>
    /// <returns>The response, whatever its status, or the reason why there is none.</returns>
    public async Task<(ArangoResponse? Response, string Problem)> TryGetAsync(
        Uri endpoint, string path, CancellationToken cancellationToken, TimeSpan? timeout = null)
    {
        try
        {
            var request = SendAsync(endpoint, HttpMethod.Get, path, null, cancellationToken);
            var clock = Deadline.GetClock(TimeProvider.System);
            return (await (timeout is { } limit ? request.WaitAsync(limit, clock, cancellationToken) : request).ConfigureAwait(false), "");
        }
        catch (Exception e) when (e is ArangoRequestException or TimeoutException)
        {
            return (null, e.Message);
        }
    }

    /// <summary>Sends one request and returns the response, whatever its status. Redirects are not followed.</summary>
    /// <exception cref="ArangoRequestException">There was no response.</exception>
    public Task<ArangoResponse> SendAsync(Uri endpoint, HttpMethod method, string path, JsonNode? body, CancellationToken cancellationToken) =>
        SendAsync(endpoint, method, path, body, new Dictionary<string, string>(), cancellationToken);

    /// <inheritdoc cref="SendAsync(Uri, HttpMethod, string, JsonNode?, CancellationToken)"/>
    public async Task<ArangoResponse> SendAsync(
        Uri endpoint, HttpMethod method, string path, JsonNode? body, IReadOnlyDictionary<string, string> headers, CancellationToken cancellationToken)
    {
        using var content = body is null ? null : new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        var request = _client.Request(new Uri(endpoint, path));
        if (token is not null)
        {
            request.WithOAuthBearerToken(token);
        }

        foreach (var (name, value) in headers)
        {
            request.WithHeader(name, value);
        }

        try
        {
            using var response = await request.SendAsync(method, content, HttpCompletionOption.ResponseHeadersRead, cancellationToken).ConfigureAwait(false);
            await response.ResponseMessage.Content.LoadIntoBufferAsync(MaxResponseBytes, cancellationToken).ConfigureAwait(false);
            return new ArangoResponse(response.StatusCode, await response.GetStringAsync().ConfigureAwait(false), response.ResponseMessage.Headers.Location)
            {
                Headers = response.ResponseMessage.Headers.Concat(response.ResponseMessage.Content.Headers).ToDictionary(header => header.Key, header => string.Join(", ", header.Value), StringComparer.OrdinalIgnoreCase),
            };
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw new ArangoRequestException($"{method} {path} at {endpoint.Authority}: the response is longer than {MaxResponseBytes / 1024 / 1024} MiB. Use the server's HttpClient to read it as a stream.", e);
        }
        catch (Exception e) when (e is FlurlHttpException or HttpRequestException or IOException && !cancellationToken.IsCancellationRequested)
        {
            var cause = e is FlurlHttpException ? e.InnerException ?? e : e;
            throw new ArangoRequestException($"{method} {path} at {endpoint.Authority} got no answer: {(cause.InnerException ?? cause).Message}", cause);
        }
        catch (FlurlHttpException e)
        {
            throw new OperationCanceledException($"{method} {path} at {endpoint.Authority} was cancelled.", e, cancellationToken);
        }
    }

    /// <summary>Sends with a client that it does not own, so there is nothing to dispose.</summary>
    private sealed class ForwardingHandler(HttpClient client) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            // A client refuses a message that another one has sent.
            var copy = new HttpRequestMessage(request.Method, request.RequestUri) { Content = request.Content };
            foreach (var (name, values) in request.Headers.NonValidated)
            {
                copy.Headers.TryAddWithoutValidation(name, values);
            }

            return client.SendAsync(copy, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        }
    }
}
