using System.Collections.Concurrent;
using System.Globalization;
using Armadillo.ArangodEmulator.Authentication;
using Armadillo.ArangodEmulator.Http;
using Microsoft.AspNetCore.Http;

namespace Armadillo.ArangodEmulator.Jobs;

/// <summary>The jobs of this server: those that run, and those whose answers nobody has fetched.</summary>
internal sealed class JobStore(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, Job> _jobs = new(StringComparer.Ordinal);

    /// <summary>A soft shutdown has begun: nothing new is kept.</summary>
    public bool IsClosed { get; private set; }

    public int Pending => _jobs.Values.Count(static j => j.DoneAt is null);

    public int Done => _jobs.Count - Pending;

    public void Close() => IsClosed = true;

    /// <summary>Runs a copy of the request; the answer is kept when the job has an id.</summary>
    public async Task StartAsync(string? id, string user, HttpContext original, Func<HttpContext, Task> run, CancellationToken stopping)
    {
        var cancellation = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var context = await CopyAsync(original, cancellation.Token);
        if (id is null)
        {
            _ = AnswerAsync(context, run);
            return;
        }

        var begins = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var job = new Job(id, user, context, cancellation)
        {
            StartedAt = time.GetUtcNow(),
            Answered = RunAsync(id, begins.Task, context, run),
        };
        _jobs[id] = job;
        begins.SetResult();
    }

    /// <summary>Null when there is no such job, or it is somebody else's.</summary>
    public Job? Find(string id, Identity identity) => _jobs.TryGetValue(id, out var job) && IsOf(job, identity) ? job : null;

    /// <summary>The newest first.</summary>
    public IEnumerable<Job> List(Identity identity, bool done) =>
        _jobs.Values.Where(j => IsOf(j, identity) && j.DoneAt is not null == done)
            .OrderByDescending(static j => long.Parse(j.Id, CultureInfo.InvariantCulture));

    public void Remove(Job job) => _jobs.TryRemove(job.Id, out _);

    private static bool IsOf(Job job, Identity identity) => identity.IsSuperuser || job.User == identity.User;

    private static async Task AnswerAsync(HttpContext context, Func<HttpContext, Task> run)
    {
        // The sender has his answer before the request has begun.
        await Task.Yield();
        await run(context);
        if (context.RequestAborted.IsCancellationRequested && !context.Response.HasStarted)
        {
            context.Response.Body.SetLength(0);
            await Answers.ErrorAsync(context, 410, 21, "canceled request");
        }
    }

    private static async Task<HttpContext> CopyAsync(HttpContext original, CancellationToken aborted)
    {
        var body = new MemoryStream();
        await original.Request.Body.CopyToAsync(body, original.RequestAborted);
        body.Position = 0;
        var copy = new DefaultHttpContext { RequestAborted = aborted };
        copy.Request.Method = original.Request.Method;
        copy.Request.Protocol = original.Request.Protocol;
        copy.Request.Scheme = original.Request.Scheme;
        copy.Request.Path = original.Request.Path;
        copy.Request.QueryString = original.Request.QueryString;
        foreach (var (name, value) in original.Request.Headers)
        {
            copy.Request.Headers[name] = value;
        }

        copy.Request.Body = body;
        copy.Response.Body = new MemoryStream();
        return copy;
    }

    private async Task RunAsync(string id, Task begins, HttpContext context, Func<HttpContext, Task> run)
    {
        await begins;
        await AnswerAsync(context, run);
        if (_jobs.TryGetValue(id, out var job))
        {
            job.DoneAt = time.GetUtcNow();
        }
    }
}
