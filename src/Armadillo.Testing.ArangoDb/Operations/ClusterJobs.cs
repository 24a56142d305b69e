using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Agency;

namespace Armadillo.Testing.ArangoDb.Operations;

/// <summary>The jobs of a cluster's supervision, which it keeps below Target in the agency (arangod 3.12).</summary>
/// <remarks>No documented route lists jobs. Sources: RestAdminClusterHandler.cpp of 3.12, and agency dumps of 3.6 to 3.10.</remarks>
internal sealed class ClusterJobs(AgencyClient agency, TimeProvider time)
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(2);

    public async Task<IReadOnlyList<ClusterJob>> ListAsync(CancellationToken cancellationToken) =>
        ClusterJob.ParseAll(await agency.ReadAsync(AgencyPath.Target, cancellationToken).ConfigureAwait(false));

    /// <summary>Queues a job for which coordinators have no HTTP API, and waits until it is finished.</summary>
    /// <inheritdoc cref="WaitAsync"/>
    public async Task RunAsync(JsonObject job, CancellationToken cancellationToken)
    {
        var id = (await agency.ReserveIdsAsync(1, cancellationToken).ConfigureAwait(false)).ToString(CultureInfo.InvariantCulture);
        job["jobId"] = id;
        job["creator"] = "armadillo";
        job["timeCreated"] = time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        await agency.WriteAsync([(AgencyPath.Target / "ToDo" / id).Set(job)], null, cancellationToken).ConfigureAwait(false);
        await WaitAsync(id, null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until a job is finished. Reads the jobs of all states together, because a job moves from one to the next.</summary>
    /// <exception cref="ClusterJobException">It failed.</exception>
    /// <exception cref="WaitTimeoutException">It was not finished in time.</exception>
    public async Task<ClusterJob> WaitAsync(string id, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        IReadOnlyList<ClusterJob> jobs = [];
        ClusterJob? FindJob() => jobs.FirstOrDefault(job => job.Id == id);
        await agency.WaitForAsync(
            [AgencyPath.Target],
            $"the job {id} has ended",
            target =>
            {
                jobs = ClusterJob.ParseAll(target);
                return FindJob() is not { } currentJob ? $"there is no job {id}"
                    : currentJob.State is ClusterJobState.Finished or ClusterJobState.Failed ? null
                    : string.Join("; ", jobs.Where(job => job.Id == id || IsSubjob(job, id)));
            },
            timeout ?? DefaultTimeout,
            cancellationToken).ConfigureAwait(false);
        var endedJob = FindJob()!;
        return endedJob.State == ClusterJobState.Finished
            ? endedJob
            : throw new ClusterJobException(endedJob, jobs.Where(job => IsSubjob(job, id) && job.State == ClusterJobState.Failed));
    }

    private static bool IsSubjob(ClusterJob job, string id) => job.Id.StartsWith($"{id}-", StringComparison.Ordinal);
}
