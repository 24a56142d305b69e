using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Runs;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>The fixtures of a test, and their data just before one request.</summary>
/// <param name="leases">The test's leases on the fixtures that observe their connections.</param>
internal sealed class RequestState(IReadOnlyList<TopologyLease> leases) : IDisposable
{
    private readonly Dictionary<TopologyLease, Checkpoint> _checkpoints = [];
    private bool _isCaptured;

    /// <summary>The servers of all fixtures, whether or not the request has used them.</summary>
    public SweptServers Servers { get; } = new([.. leases.Select(lease => new SweptFixture(lease.Topology, lease.TestBed.FixtureName))]);

    public IReadOnlyList<TopologyLease> Leases => leases;

    /// <summary>The fixtures that the request has used, or its application might.</summary>
    public IReadOnlyList<TopologyLease> Used { get; private set; } = [];

    /// <summary>A server that the request has used and that has no checkpoint; null when there is none.</summary>
    public string? ServerWithoutCheckpoint { get; private set; }

    /// <summary>Why the data cannot be restored; null when it can.</summary>
    public string? Obstacle { get; private set; }

    /// <inheritdoc cref="RecordedRequest.Blindness"/>
    public string? Blindness { get; private set; }

    /// <summary>Whether the application sends nothing while it is idle.</summary>
    public bool IsQuiet => Housekeeping.Requests.Count == 0;

    public Housekeeping Housekeeping { get; set; } = new();

    /// <inheritdoc cref="RequestRun.DataBefore"/>
    public IReadOnlyDictionary<DataColumn, string> Digest { get; private set; } = new Dictionary<DataColumn, string>();

    /// <summary>Saves the present data. It never throws, because the test may have broken a server on purpose, and must go on.</summary>
    public async Task CaptureAsync()
    {
        _isCaptured = true;
        try
        {
            foreach (var lease in leases)
            {
                var timeout = lease.TestBed.CleanupTimeout;
                if (await lease.Baseline!.TryCaptureCheckpointAsync(timeout).ConfigureAwait(false) is { } checkpoint)
                {
                    _checkpoints[lease] = checkpoint;
                }
            }

            if (leases.Any(lease => lease.Topology.Instances.Any(instance => IsStore(instance) && !HasCheckpoint(lease, instance))))
            {
                Digest = await DataDigest.ReadAsync(Servers, leases[0].TestBed.CleanupTimeout).ConfigureAwait(false);
            }
        }
        catch (Exception e)
        {
            Obstacle = $"the data before it could not be saved: {e.GetFirstLine()}";
        }
    }

    /// <summary>Notes which servers the request has used.</summary>
    /// <param name="host">Its application.</param>
    /// <param name="statements">What it has sent.</param>
    /// <param name="unwatchedFixture">A fixture that the application uses, and that the test does not have; null for none.</param>
    public void Complete(ApplicationHost host, IReadOnlyList<LoggedRequest> statements, string? unwatchedFixture)
    {
        if (unwatchedFixture is not null)
        {
            Blindness = $"its application also uses {unwatchedFixture}, which its test does not hold, so that was not watched";
        }

        var byServer = statements.ToLookup(statement => statement.Request.Pattern.Server);
        var used = new List<TopologyLease>();
        foreach (var lease in leases)
        {
            var addressed = lease.Topology.Instances.Where(instance => byServer.Contains(Servers.GetName(instance))).ToList();
            if (addressed.Count > 0 || lease.Topology.Activity.Hosts.Contains(host))
            {
                used.Add(lease);
            }

            var writes = addressed.SelectMany(instance => byServer[Servers.GetName(instance)]).Where(statement => statement.HasEffect);
            if (lease.Baseline!.Servers is [] && writes.Any(IsToStore))
            {
                Obstacle ??= $"{lease.TestBed.FixtureName} does not reset its data";
            }
        }

        ServerWithoutCheckpoint = _isCaptured ? FindServerWithoutCheckpoint(statements) : null;
        Used = used;
        if (!_isCaptured && statements.FirstOrDefault(statement => statement.HasEffect) is { } write)
        {
            Obstacle = $"{write.Name} came during it, and looked like background work of the application";
        }
    }

    /// <summary>Returns a server that some statements use and that has no checkpoint here. A stub keeps what the test has set up.</summary>
    public string? FindServerWithoutCheckpoint(IEnumerable<LoggedRequest> statements)
    {
        var covered = leases.SelectMany(lease => lease.Topology.Instances.Where(instance => HasCheckpoint(lease, instance)));
        return statements.Where(IsToStore).Select(statement => statement.Request.Pattern.Server)
            .Except(covered.Select(Servers.GetName)).FirstOrDefault();
    }

    /// <summary>Returns some of the fixtures to their checkpoints.</summary>
    public async Task RestoreAsync(IReadOnlyList<TopologyLease> fixtures, CancellationToken cancellationToken)
    {
        // While one fixture is restored, a worker may write to another that has been.
        var checkpoints = fixtures.Select(_checkpoints.GetValueOrDefault).OfType<Checkpoint>().ToList();
        foreach (var checkpoint in checkpoints.Concat(checkpoints.SkipLast(1)))
        {
            await checkpoint.RestoreAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        foreach (var checkpoint in _checkpoints.Values)
        {
            checkpoint.Dispose();
        }
    }

    private static bool IsStore(Instance instance) => instance.Plan.Spec is { CreateProtocol: not null } or { CreateConnection: not null };

    private static bool IsToStore(LoggedRequest statement) => statement.Request is { Route: RequestRoute.Store } or { IsUnreadable: true };

    private bool HasCheckpoint(TopologyLease lease, Instance instance) =>
        _checkpoints.GetValueOrDefault(lease)?.Covers(instance.Name) == true;
}
