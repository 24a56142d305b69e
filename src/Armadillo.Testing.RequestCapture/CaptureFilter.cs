using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.RequestCapture;

/// <summary>Puts a middleware in front of an application that shows each request to the core, and can send it again.</summary>
/// <param name="observeAsync">Gets the function that passes a request on to the application, and calls it once.</param>
internal sealed class CaptureFilter(Func<Func<Task<CapturedRequest>>, Task> observeAsync) : IStartupFilter
{
    private static readonly string[] _safeMethods = [HttpMethods.Get, HttpMethods.Head, HttpMethods.Options];

    /// <summary>Registers the filter before all others, so that the copies pass through those too. The core calls this by name.</summary>
    public static void Add(IServiceCollection services, Func<Func<Task<CapturedRequest>>, Task> observeAsync)
    {
        if (!services.Any(service => !service.IsKeyedService && service.ImplementationInstance is CaptureFilter))
        {
            services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter>(new CaptureFilter(observeAsync)));
        }
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(pipeline => context => HandleAsync(context, pipeline, application.ApplicationServices));
        next(application);
    };

    private static string Name(string method, RouteEndpoint endpoint) => $"{method} /{endpoint.RoutePattern.RawText?.TrimStart('/')}";

    /// <summary>One pattern of MVC's conventional routing serves many actions, which differ in their required values.</summary>
    private static string NameWithAction(string method, RouteEndpoint endpoint)
    {
        var pattern = endpoint.RoutePattern;
        var values = pattern.RequiredValues.Where(value => value.Value is string && pattern.GetParameter(value.Key) is not null).ToList();
        return values.Count == 0
            ? Name(method, endpoint)
            : $"{Name(method, endpoint)} ({string.Join('.', values.Select(value => value.Value))})";
    }

    private static IEnumerable<string> ListRoutes(IServiceProvider services)
    {
        foreach (var endpoint in services.GetService<EndpointDataSource>()?.Endpoints.OfType<RouteEndpoint>() ?? [])
        {
            var methods = endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? [];
            var isMatched = endpoint.Metadata.GetMetadata<ISuppressMatchingMetadata>() is not { SuppressMatching: true };
            foreach (var method in methods.DefaultIfEmpty("*").Except(_safeMethods).Where(_ => isMatched))
            {
                yield return NameWithAction(method, endpoint);
            }
        }
    }

    private static string? FindRoute(HttpContext context, string method)
    {
        // The handler of an exception or a status code has replaced the endpoint of the request.
        var endpoint = context.Features.Get<Microsoft.AspNetCore.Diagnostics.IExceptionHandlerFeature>()?.Endpoint
            ?? context.Features.Get<Microsoft.AspNetCore.Diagnostics.IStatusCodeReExecuteFeature>()?.Endpoint ?? context.GetEndpoint();
        return endpoint is RouteEndpoint route ? NameWithAction(method, route) : null;
    }

    private async Task HandleAsync(HttpContext context, RequestDelegate pipeline, IServiceProvider services)
    {
        var copy = new RequestCopy(context, pipeline, services);
        Task? handling = null;
        await observeAsync(async () =>
        {
            var body = new RecordingStream(context.Request.Body);
            context.Request.Body = body;
            handling = CallAsync();
            await handling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            copy.Body = body.Recorded;
            var status = handling.IsCompletedSuccessfully ? context.Response.StatusCode : StatusCodes.Status500InternalServerError;
            return (
                FindRoute(context, copy.Method),
                copy.Method,
                copy.Path,
                status,
                FindObstacle(context, body),
                [.. copy.ListValues(), .. context.Request.RouteValues.Select(value => (value.Key, $"{value.Value}"))],
                copy.SendAsync,
                () => ListRoutes(services));
        }).ConfigureAwait(false);
        await (handling ?? CallAsync()).ConfigureAwait(false);

        async Task CallAsync() => await pipeline(context).ConfigureAwait(false);
    }

    private static string? FindObstacle(HttpContext context, RecordingStream body)
    {
        var isUpgrade = context.Features.Get<IHttpWebSocketFeature>()?.IsWebSocketRequest == true
            || context.Response.StatusCode == StatusCodes.Status101SwitchingProtocols;
        if (isUpgrade || context.Response.ContentType?.StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase) == true)
        {
            return "it is a stream";
        }

        if (context.Request.ContentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase) == true)
        {
            return "it is a gRPC call, which is a stream";
        }

        return body.IsTooLong ? $"its body has more than {RecordingStream.Capacity / 1024 / 1024} MiB" : null;
    }
}
