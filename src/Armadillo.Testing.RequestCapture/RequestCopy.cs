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
    private readonly ClaimsPrincipal _user;
    private readonly bool _canHaveBody;

    public RequestCopy(HttpContext context, RequestDelegate pipeline, IServiceProvider services)
    {
        (_pipeline, _services, _user) = (pipeline, services, context.User.Clone());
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

    public byte[] Body { get; set; } = [];

    /// <summary>Returns its headers, cookies and parameters with their names, and its body without one.</summary>
    public IEnumerable<(string Name, string Value)> ListValues()
    {
        var body = Encoding.UTF8.GetString(Body);
        var isForm = _request.Headers.ContentType.ToString().Contains("x-www-form-urlencoded", StringComparison.OrdinalIgnoreCase);
        IEnumerable<KeyValuePair<string, StringValues>> named =
        [
            .. _request.Headers,
            .. QueryHelpers.ParseQuery(_request.QueryString).Select(parameter => KeyValuePair.Create($"?{parameter.Key}", parameter.Value)),
            .. isForm ? QueryHelpers.ParseQuery(body) : [],
        ];
        return named.SelectMany(entry => entry.Value.OfType<string>(), (entry, value) => (entry.Key, value)).Append(("", body));
    }

    public async Task<HttpResponseMessage> SendAsync(CancellationToken cancellationToken)
    {
        using var response = new CopyResponse();
        var request = Copy(_request);
        request.Body = new MemoryStream(Body, writable: false);
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(request);
        features.Set<IHttpResponseFeature>(response);
        features.Set<IHttpResponseBodyFeature>(response.BodyFeature);
        features.Set<IHttpConnectionFeature>(_connection);
        features.Set<IHttpRequestLifetimeFeature>(new HttpRequestLifetimeFeature { RequestAborted = cancellationToken });
        features.Set<IHttpRequestBodyDetectionFeature>(new BodyDetection(_canHaveBody));
        var factory = _services.GetRequiredService<IHttpContextFactory>();
        var context = factory.Create(features);
        context.User = _user.Clone();
        try
        {
            await _pipeline(context).ConfigureAwait(false);
            await response.EndAsync().ConfigureAwait(false);
            return response.ToMessage();
        }
        catch (Exception e) when (e is not ObjectDisposedException && !cancellationToken.IsCancellationRequested)
        {
            // A server turns an unhandled exception into this status.
            return new HttpResponseMessage(HttpStatusCode.InternalServerError);
        }
        finally
        {
            await response.RunCompletionsAsync().ConfigureAwait(false);
            factory.Dispose(context);
        }
    }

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

    private sealed record BodyDetection(bool CanHaveBody) : IHttpRequestBodyDetectionFeature;
}
