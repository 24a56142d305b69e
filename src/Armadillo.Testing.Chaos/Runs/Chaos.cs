using Armadillo.Testing.Chaos.Nemeses;
using Armadillo.Testing.Chaos.Runs;

namespace Armadillo.Testing.Chaos;

/// <summary>An immutable description of a chaos run, which applies random faults during a workload and then checks its history.</summary>
/// <remarks>
/// <list type="bullet">
/// <item><description>Each fault of a schedule has its own seed, so it hits the same servers when shrinking leaves others out. The number
/// of faults follows from their planned durations and not from the clock.</description></item>
/// <item><description>One fault is active at a time, and the next waits for recovery. That makes a run mean the same on a slow
/// machine.</description></item>
/// </list>
/// </remarks>
/// <example>
/// <code>
/// await Chaos.On(etcd.Topology)
///     .With(Nemesis.Partition(Target.Leader), Nemesis.Kill(Target.Minority))
///     .Run(Workload.Register(read: ReadAsync, write: WriteAsync), clients: 6)
///     .CheckAsync(TimeSpan.FromSeconds(20));
/// </code>
/// </example>
public sealed class Chaos
{
    private const int MaxClients = 1000;

    private static readonly TimeSpan _longestRunWithoutFaults = TimeSpan.FromDays(30);

    private readonly Topology _topology;
    private readonly IReadOnlyList<Nemesis> _nemeses;
    private readonly Workload? _workload;
    private readonly int _clients;

    private Chaos(Topology topology, IReadOnlyList<Nemesis> nemeses, Workload? workload, int clients) =>
        (_topology, _nemeses, _workload, _clients) = (topology, nemeses, workload, clients);

    /// <summary>Begins the description of a run on the servers of a topology.</summary>
    public static Chaos On(Topology topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        return new(topology, [], workload: null, clients: 0);
    }

    /// <summary>
    /// Adds kinds of faults. One is active at a time, and each is used at least once; see <see cref="Nemesis.Together"/>. Without faults,
    /// the run tests only the effects of concurrent clients.
    /// </summary>
    public Chaos With(params Nemesis[] nemeses)
    {
        ArgumentNullException.ThrowIfNull(nemeses);
        Array.ForEach(nemeses, nemesis => ArgumentNullException.ThrowIfNull(nemesis, nameof(nemeses)));
        return new(_topology, [.. _nemeses, .. nemeses], _workload, _clients);
    }

    /// <summary>Sets what the clients do. Nothing runs before <see cref="CheckAsync"/>.</summary>
    /// <param name="workload">The operations and their checker.</param>
    /// <param name="clients">The number of concurrent clients, from 1 to 1000. Default: 6.</param>
    /// <exception cref="InvalidOperationException">The run already has a workload.</exception>
    public Chaos Run(Workload workload, int clients = 6)
    {
        ArgumentNullException.ThrowIfNull(workload);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(clients);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(clients, MaxClients);
        return _workload is null
            ? new(_topology, _nemeses, workload, clients) : throw new InvalidOperationException("A run has one workload.");
    }

    /// <summary>Runs the workload beside the faults, heals everything, waits for the system to recover, and checks the history.</summary>
    /// <param name="duration">The planned time of the faults and the pauses between them. Restarts and recoveries add to it.</param>
    /// <param name="options">The seed, durations and limits. Default: a random seed.</param>
    /// <param name="cancellationToken">Ends the run. The active fault is healed first.</param>
    /// <returns>The report of a run that has passed.</returns>
    /// <exception cref="ChaosException">The history is wrong, the system has not recovered, or the run shows nothing.</exception>
    /// <exception cref="InvalidOperationException">The workload is missing, or the topology lacks a target.</exception>
    public async Task<ChaosReport> CheckAsync(
        TimeSpan duration, ChaosOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(duration, TimeSpan.Zero);
        if (_nemeses.Count == 0)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, _longestRunWithoutFaults);
        }

        (options ??= new()).Validate(nameof(options));
        if (_workload is null)
        {
            throw new InvalidOperationException($"A chaos run needs a workload. Call {nameof(Run)} first.");
        }

        var pool = new ServerPool(_topology, options.RecoveryTimeout);
        foreach (var nemesis in _nemeses)
        {
            nemesis.Validate(pool);
        }

        var result = await RunAsync(Schedule.Create(_nemeses, duration, options), cancellationToken).ConfigureAwait(false);
        if (result.Report.Verdict == ChaosVerdict.Passed)
        {
            return result.Report;
        }

        if (options.ShrinkTimeout is { } timeout && !cancellationToken.IsCancellationRequested)
        {
            var deadline = _topology.GetDeadline(timeout);
            result = await Shrinker.ShrinkAsync(result, RunAsync, options.Arrange is not null, deadline, cancellationToken)
                .ConfigureAwait(false);
        }

        throw new ChaosException(RunFiles.Save(_topology, result.Report), result.Cause);

        Task<RunResult> RunAsync(Schedule schedule, CancellationToken token) =>
            new ScheduleRun(pool, schedule, _workload, _clients, options).RunAsync(token);
    }
}
