using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Fixtures;
using Armadillo.Testing.ForeignServers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Armadillo.Testing.AspNetCore.Hosting;

/// <summary>
/// Ties each request to the fixture, and shows the exception behind a server error. <c>PreserveExecutionContext</c> would also give the
/// request the transaction and the culture of the test.
/// </summary>
internal sealed class RequestFilter(WrappedFixture servers, ApplicationWatch watch, RecentLog log) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(handleAsync => context => servers.RunRequestAsync(() => TrackAsync(context, handleAsync)));
        next(application);
    };

    /// <summary>A GET may be the long poll of a client that serves several tests.</summary>
    private Task TrackAsync(HttpContext context, RequestDelegate handleAsync) => HttpMethods.IsGet(context.Request.Method)
        ? HandleAsync(context, handleAsync)
        : watch.Requests.RunAsync(() => HandleAsync(context, handleAsync), isStream: () => context.Response.HasStarted, context.Abort);

    private async Task HandleAsync(HttpContext context, RequestDelegate handleAsync)
    {
        using var entered = watch.Enter();
        using var thrown = new ThrownExceptions();
        try
        {
            await handleAsync(context).ConfigureAwait(false);
        }
        catch (Exception e) when (!context.RequestAborted.IsCancellationRequested)
        {
            Show(context, "failed with an unhandled exception", e);
            throw;
        }

        if (context.Response.StatusCode >= StatusCodes.Status500InternalServerError)
        {
            var exception = context.Features.Get<IExceptionHandlerFeature>()?.Error ?? thrown.Last;
            Show(context, $"returned {context.Response.StatusCode} after this exception", exception);
        }
    }

    private void Show(HttpContext context, string outcome, Exception? exception)
    {
        if (exception is not null && !log.HasLogged(exception))
        {
            // The message may quote a value, and CI runners take some lines for commands.
            HookBoundary.Run("show the exception of a request", () => watch.WriteOutput(
                watch.HideSecrets($"{context.Request.Method} {context.Request.Path} {outcome}: {exception}")
                    .ReplaceLineEndings($"{Environment.NewLine} | ")));
        }
    }
}
