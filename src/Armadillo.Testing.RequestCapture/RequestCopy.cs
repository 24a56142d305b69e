using System.Net;
using System.Security.Claims;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Primitives;

namespace Armadillo.Testing.RequestCapture;

/// <summary>
/// A request as it has arrived. It is sent again directly to the pipeline, because a <c>WebApplicationFactory</c> disposes its server
/// before it stops the application.
/// </summary>
internal sealed class RequestCopy
{
    private readonly RequestDelegate _pipeline;
    private readonly IServiceProvider _services;
    private readonly HttpRequestFeature _request;
    private readonly HttpConnectionFeature _connection;
    private readonly KeyValuePair<object, object?>[] _items;
    private readonly bool _canHaveBody;

    /// <summary>The user that the test has set on the context; usually nobody.</summary>
    private readonly ClaimsPrincipal _initialUser;

    /// <summary>The user that the application has found.</summary>
    private ClaimsPrincipal _finalUser = new();
    private byte[] _body = [];

    public RequestCopy(HttpContext context, RequestDelegate pipeline, IServiceProvider services)
    {
        (_pipeline, _services, _initialUser) = (pipeline, services, Copy(context.User));

        // Alba keeps the claims of a scenario there.
        _items = [.. context.Items];
        _request = Copy(context.Features.GetRequiredFeature<IHttpRequestFeature>());
        _canHaveBody = context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? true;
        var connection = context.Connection;
        _connection = new HttpConnectionFeature
        {
            ConnectionId = connection.Id,
            LocalIpAddress = connection.LocalIpAddress,
            LocalPort = connection.LocalPort,
            RemoteIpAddress = connection.RemoteIpAddress,
            RemotePort = connection.RemotePort,
        };
    }

    public string Method => _request.Method;

    public string Path => _request.PathBase + _request.Path;

    public string ContentType => _request.Headers.ContentType.ToString();

    public string BodyText => Encoding.UTF8.GetString(_body);

    /// <summary>Returns the same text for users with the same claims.</summary>
    public static string Describe(ClaimsPrincipal user) =>
        string.Join('\n', user.Claims.Select(claim => $"{claim.Type}={claim.Value}").Distinct().Order(StringComparer.Ordinal));

    /// <summary>Adds what is known only when the application has handled the request.</summary>
    public void Complete(byte[] body, ClaimsPrincipal user) => (_body, _finalUser) = (body, Copy(user));

    /// <summary>Returns its headers, cookies and parameters with their names, and its body without one.</summary>
    public IEnumerable<(string Name, string Value)> ListValues()
    {
        var body = BodyText;
        var isForm = ContentType.Contains("x-www-form-urlencoded", StringComparison.OrdinalIgnoreCase);
        IEnumerable<KeyValuePair<string, StringValues>> named =
        [
            .. _request.Headers,
            .. QueryHelpers.ParseQuery(_request.QueryString).Select(parameter => KeyValuePair.Create($"?{parameter.Key}", parameter.Value)),
            .. isForm ? QueryHelpers.ParseQuery(body) : [],
        ];
        return named.SelectMany(entry => entry.Value.OfType<string>(), (entry, value) => (entry.Key, value)).Append(("", body));
    }

    /// <param name="keepsUser">Whether the copy runs as the user of the original, whoever the authentication finds.</param>
    /// <param name="cancellationToken">Aborts the request.</param>
    public Task<CopyResult> SendAsync(bool keepsUser, CancellationToken cancellationToken)
    {
        var request = Copy(_request);
        request.Body = new MemoryStream(_body, writable: false);
        return SendAsync(request, keepsUser, cancellationToken);
    }

    /// <summary>Sends another body to the same address, as the same user.</summary>
    public async Task<HttpResponseMessage> SendJsonAsync(string json, CancellationToken cancellationToken)
    {
        var request = Copy(_request);
        request.Body = new MemoryStream(Encoding.UTF8.GetBytes(json), writable: false);
        request.Headers.ContentLength = request.Body.Length;
        request.Headers.ContentType = request.Headers.Accept = "application/json";
        return (await SendAsync(request, keepsUser: true, cancellationToken).ConfigureAwait(false)).Response;
    }

    /// <summary>The method <c>Clone</c> of a principal shares its identities.</summary>
    private static ClaimsPrincipal Copy(ClaimsPrincipal user) => new(user.Identities.Select(identity => identity.Clone()));

    private static HttpRequestFeature Copy(IHttpRequestFeature request) => new()
    {
        Protocol = request.Protocol,
        Scheme = request.Scheme,
        Method = request.Method,
        PathBase = request.PathBase,
        Path = request.Path,
        QueryString = request.QueryString,
        RawTarget = request.RawTarget,
        Headers = new HeaderDictionary(new Dictionary<string, StringValues>(request.Headers, StringComparer.OrdinalIgnoreCase)),
    };

    private async Task<CopyResult> SendAsync(HttpRequestFeature request, bool keepsUser, CancellationToken cancellationToken)
    {
        using var response = new CopyResponse();
        var lifetime = new Lifetime(response) { RequestAborted = cancellationToken };
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(request);
        features.Set<IHttpResponseFeature>(response);
        features.Set<IHttpResponseBodyFeature>(response.BodyFeature);
        features.Set<IHttpConnectionFeature>(_connection);
        features.Set<IHttpRequestLifetimeFeature>(lifetime);
        features.Set<IHttpRequestBodyDetectionFeature>(new BodyDetection(_canHaveBody));
        var factory = _services.GetRequiredService<IHttpContextFactory>();
        var context = factory.Create(keepsUser ? new FixedUserFeatures(features, Copy(_finalUser)) : features);
        context.User = Copy(_initialUser);
        foreach (var (key, value) in _items)
        {
            context.Items[key] = value;
        }

        try
        {
            var message = await HandleAsync(context, response).ConfigureAwait(false);
            if (lifetime.IsAbortedBeforeResponse)
            {
                message.Dispose();
                throw new IOException("The application has aborted the connection.");
            }

            return (message, Describe(context.User));
        }
        finally
        {
            await response.RunCompletionsAsync().ConfigureAwait(false);
            factory.Dispose(context);
        }
    }

    private async Task<HttpResponseMessage> HandleAsync(HttpContext context, CopyResponse response)
    {
        var caller = context.RequestAborted;
        using var exceptions = new CopyExceptions(response);
        try
        {
            await _pipeline(context).ConfigureAwait(false);
            await response.EndAsync().ConfigureAwait(false);
            return exceptions.AddTo(response.ToMessage(), context);
        }
        catch (Exception) when (response.HasStarted && !caller.IsCancellationRequested)
        {
            // A server cannot take back the status that it has sent.
            return exceptions.AddTo(response.ToMessage(), context);
        }
        catch (Exception e) when (e is not ObjectDisposedException && !caller.IsCancellationRequested)
        {
            return exceptions.AddTo(new HttpResponseMessage((HttpStatusCode)CopyResponse.GetStatus(e)), context, e);
        }
    }

    private sealed record BodyDetection(bool CanHaveBody) : IHttpRequestBodyDetectionFeature;

    private sealed class Lifetime(CopyResponse response) : IHttpRequestLifetimeFeature
    {
        public CancellationToken RequestAborted { get; set; }

        public bool IsAbortedBeforeResponse { get; private set; }

        public void Abort() => IsAbortedBeforeResponse |= !response.HasStarted;
    }
}
