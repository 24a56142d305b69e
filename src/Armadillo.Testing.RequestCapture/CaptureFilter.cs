using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.RequestCapture;

/// <summary>Puts a middleware in front of an application that shows each request to the core, and can send it again.</summary>
/// <param name="observeAsync">Gets the function that passes a request on to the application, and calls it at most once.</param>
internal sealed class CaptureFilter(Func<Func<Task<CapturedRequest>>, Task> observeAsync) : IStartupFilter
{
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
        var names = new EndpointNames(application.ApplicationServices);
        application.Use(pipeline => context => HandleAsync(context, application.ApplicationServices, pipeline, names));
        next(application);
    };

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

    private static async Task CallAsync(HttpContext context, RequestDelegate pipeline)
    {
        await pipeline(context).ConfigureAwait(false);

        // The server would run the callbacks of OnStarting after the recording has ended, and one of them may commit.
        if (!context.Response.HasStarted && !context.RequestAborted.IsCancellationRequested)
        {
            await context.Response.StartAsync().ConfigureAwait(false);
        }
    }

    private async Task HandleAsync(HttpContext context, IServiceProvider services, RequestDelegate pipeline, EndpointNames names)
    {
        Task? handling = null;
        await observeAsync(async () =>
        {
            var copy = new RequestCopy(context, pipeline, services);
            var body = new RecordingStream(context.Request.Body);
            context.Request.Body = body;
            handling = CallAsync(context, pipeline);
            await handling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            copy.Complete(body.Recorded, context.User);
            var status = handling.IsCompletedSuccessfully || context.Response.HasStarted
                ? context.Response.StatusCode
                : CopyResponse.GetStatus(handling.Exception?.InnerException);
            var route = names.Find(context, copy.Method);
            var graph = route is null ? null : GraphQLRequest.Find(copy, route);
            return (
                graph?.Route ?? route,
                copy.Method,
                copy.Path,
                status,
                RequestCopy.Describe(context.User),
                FindObstacle(context, body),
                [.. copy.ListValues(), .. context.Request.RouteValues.Select(value => (value.Key, $"{value.Value}"))],
                copy.SendAsync,
                names.List,
                graph is null ? null : graph.ListMutationsAsync);
        }).ConfigureAwait(false);
        await (handling ?? pipeline(context)).ConfigureAwait(false);
    }
}
