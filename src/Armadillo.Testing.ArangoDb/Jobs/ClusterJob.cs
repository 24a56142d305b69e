using System.Text.Json.Nodes;

namespace Armadillo.Testing.ArangoDb;

/// <summary>A job of the supervision.</summary>
/// <param name="Id">The ID of the job in the agency.</param>
/// <param name="Type">For example <c>moveShard</c> or <c>failedServer</c>.</param>
/// <param name="State">How far the supervision has got with the job.</param>
/// <param name="Reason">Why it failed; <see langword="null"/> when it did not.</param>
/// <param name="Details">Its complete record in the agency.</param>
public sealed record ClusterJob(string Id, string Type, ClusterJobState State, string? Reason, JsonObject Details)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Type} {Id} {State}{(Reason is null ? "" : $": {Reason}")}";

    /// <summary>Returns all jobs, in the order of the states that a job goes through.</summary>
    internal static IReadOnlyList<ClusterJob> ParseAll(JsonNode? target) =>
        [.. Enum.GetValues<ClusterJobState>().SelectMany(state => (target?[state.ToString()] as JsonObject ?? []).Select(job => Parse(job.Key, state, job.Value)))];

    private static ClusterJob Parse(string id, ClusterJobState state, JsonNode? job) =>
        new(id, job?["type"]?.ToString() ?? "", state, job?["reason"]?.ToString(), job as JsonObject ?? []);
}

/// <summary>State of a job, which is also the key that lists it in the agency.</summary>
public enum ClusterJobState
{
    /// <summary>It has not started.</summary>
    ToDo,

    /// <summary>It is running.</summary>
    Pending,

    /// <summary>It is done.</summary>
    Finished,

    /// <summary>It has failed.</summary>
    Failed,
}

/// <summary>A job of the supervision failed. The message contains its reason and those of the jobs that it started.</summary>
public sealed class ClusterJobException : Exception
{
    internal ClusterJobException(ClusterJob job, IEnumerable<ClusterJob> subjobs)
        : base($"The job {string.Join("; ", subjobs.Prepend(job))}.") => Job = job;

    internal ClusterJobException(ClusterJob job, string message)
        : base(message) => Job = job;

    /// <summary>The job that has failed. One that the library has refused to queue has an empty ID.</summary>
    public ClusterJob Job { get; }
}
