using Microsoft.AspNetCore.Http;

namespace Armadillo.ArangodEmulator.Jobs;

/// <summary>A request that its sender did not wait for, and its answer.</summary>
internal sealed class Job(string id, string user, HttpContext context, CancellationTokenSource cancellation)
{
    public required DateTimeOffset StartedAt { get; init; }

    public string Id { get; } = id;

    public string User { get; } = user;

    /// <summary>The request as it was sent, and from the end of the job on its answer.</summary>
    public HttpContext Context { get; } = context;

    /// <summary>Done when the answer is there; never fails.</summary>
    public required Task Answered { get; init; }

    /// <summary>When the answer came.</summary>
    public DateTimeOffset? DoneAt { get; set; }

    public Task CancelAsync() => cancellation.CancelAsync();
}
