using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;
using Microsoft.AspNetCore.Http;

namespace Armadillo.ArangodEmulator.Jobs;

/// <summary>/_api/job: what became of the requests that were sent with x-arango-async.</summary>
internal sealed class JobRoute(ServerContext server) : IRoute
{
    public const string Header = "x-arango-async-id";

    private const int UsualCount = 100;

    public IEnumerable<string> Paths => ["/_api/job"];

    private JobStore Jobs => server.Jobs;

    public Task HandleAsync(ServerRequest request) => (request.Method, request.Suffixes) switch
    {
        ("GET", ["done" or "pending"]) => ListAsync(request, request.Suffixes[0] == "done"),
        ("GET", [[>= '1' and <= '9', ..] id]) => WithAsync(request, id, IsDone, static (r, _) => EmptyAsync(r.Context, 200)),
        ("PUT", [var id]) => WithAsync(request, id, IsDone, FetchAsync),
        ("PUT", [var id, "cancel"]) => WithAsync(request, id, static _ => true, CancelAsync),
        ("DELETE", ["all"]) => RemoveAsync(request, static _ => true),
        ("DELETE", ["expired"]) when Stamp(request) is { } stamp => RemoveAsync(request, j => (j.DoneAt ?? j.StartedAt) < stamp),
        ("DELETE", [not "expired" and var id]) => WithAsync(request, id, static _ => true, (r, job) =>
        {
            Jobs.Remove(job);
            return OkAsync(r);
        }),
        ("GET" or "PUT" or "DELETE", _) => request.ErrorAsync(400, 400, "bad parameter"),
        _ => request.MethodNotAllowedAsync(),
    };

    /// <summary>The answer to the sender of a job.</summary>
    public static Task EmptyAsync(HttpContext context, int status)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain";
        if (status != 204)
        {
            context.Response.ContentLength = 0;
        }

        return Task.CompletedTask;
    }

    private static bool IsDone(Job job) => job.DoneAt is not null;

    private static Task OkAsync(ServerRequest request) => request.JsonAsync(200, new JsonObject { ["result"] = true });

    private static DateTimeOffset? Stamp(ServerRequest request) =>
        double.TryParse(request.Query("stamp"), NumberStyles.Float, CultureInfo.InvariantCulture, out var seconds)
        && seconds is >= 0 and < 1e11
            ? DateTimeOffset.UnixEpoch.AddSeconds(seconds)
            : null;

    private Task WithAsync(ServerRequest request, string id, Func<Job, bool> isReady, Func<ServerRequest, Job, Task> answer) =>
        Jobs.Find(id, request.Identity) is not { } job ? request.ErrorAsync(404, 404, "not found")
        : isReady(job) ? answer(request, job)
        : EmptyAsync(request.Context, 204);

    private Task ListAsync(ServerRequest request, bool done)
    {
        var count = int.TryParse(request.Query("count"), NumberStyles.None, CultureInfo.InvariantCulture, out var most) ? most : UsualCount;
        return request.JsonAsync(200, new JsonArray([.. Jobs.List(request.Identity, done).Take(count).Select(static j => (JsonNode)j.Id)]));
    }

    /// <summary>The answer as its sender would have got it; it is given once.</summary>
    private async Task FetchAsync(ServerRequest request, Job job)
    {
        Jobs.Remove(job);
        var (from, to) = (job.Context.Response, request.Context.Response);
        to.StatusCode = from.StatusCode;
        foreach (var (name, value) in from.Headers)
        {
            to.Headers[name] = value;
        }

        to.Headers[Header] = job.Id;
        from.Body.Position = 0;
        await from.Body.CopyToAsync(to.Body, request.Aborted);
    }

    private static async Task CancelAsync(ServerRequest request, Job job)
    {
        await job.CancelAsync();
        await job.Answered;
        await OkAsync(request);
    }

    /// <summary>A job that still runs continues, but its response is not kept.</summary>
    private Task RemoveAsync(ServerRequest request, Func<Job, bool> which)
    {
        foreach (var job in Jobs.List(request.Identity, done: false).Concat(Jobs.List(request.Identity, done: true)).Where(which).ToList())
        {
            Jobs.Remove(job);
        }

        return OkAsync(request);
    }
}
