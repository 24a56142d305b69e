using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Faults;
using Armadillo.Testing.Instances;

namespace Armadillo.Testing.Topologies;

/// <summary>
/// Holds the crash reports and expected crashes of one topology, and cancels pending waits after an unexpected crash.
/// </summary>
/// <remarks>
/// Unless the restart policy restarts the server, a crash cancels every pending wait and request of its topology. Later ones fail with the
/// same report until a test accepts the crash. Accepting covers every exit in the event log at that time, even if its report is not ready.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "If it were disposable, the service scope of a test would dispose it too early. A token source without a timer needs no disposal.")]
internal sealed class Crashes(TopologyParts parts) : ICrashReports, ICrashHandler
{
    private readonly Lock _lock = new();
    private volatile CancellationTokenSource _source = new();
    private ImmutableList<CrashReport> _reports = [];
    private ImmutableList<ExpectedCrash> _expectations = [];
    private ImmutableList<ExpectedCrash> _expectationsOfTest = [];
    private ImmutableList<Func<Instance, IEnumerable<string>>> _details = [];
    private CrashReport? _unaccepted;
    private long _lastAcceptedEvent;

    public IReadOnlyList<CrashReport> All
    {
        get
        {
            lock (_lock)
            {
                return _reports;
            }
        }
    }

    /// <summary>The crashes that nobody expected.</summary>
    public IReadOnlyList<CrashReport> Unexpected => [.. All.Where(report => !report.WasExpected)];

    public IReadOnlyList<CrashReport> ForCurrentTest => parts.Events.CurrentTest is { } test ? [.. All.Where(r => r.Test == test)] : All;

    public CrashReport? FirstUnaccepted
    {
        get
        {
            lock (_lock)
            {
                return _unaccepted;
            }
        }
    }

    /// <summary>The instances whose crash the running test has expected in vain so far.</summary>
    public IEnumerable<Instance> Missing =>
        _expectationsOfTest.Where(crash => !crash.IsSatisfied).Select(crash => crash.Instance).Distinct();

    /// <summary>Cancelled by the next crash that is neither expected nor handled by the restart policy.</summary>
    public CancellationToken CrashToken => _source.Token;

    public ExpectedCrash Expect(Instance instance)
    {
        ArgumentNullException.ThrowIfNull(instance);
        if (!parts.Instances.Contains(instance))
        {
            throw new ArgumentException($"{instance.Name} belongs to another topology.", nameof(instance));
        }

        if (instance.Plan.Spec.External is not null)
        {
            throw new InstanceStateException($"{instance.Name} is external; nobody learns how it ends.");
        }

        var expectation = new ExpectedCrash(this, parts.Deadlines, instance) { IsForStart = !InstanceStates.HasProcess(instance.State) };
        ImmutableInterlocked.Update(ref _expectations, all => all.Add(expectation));
        if (parts.Events.CurrentTest is not null)
        {
            ImmutableInterlocked.Update(ref _expectationsOfTest, all => all.Add(expectation));
        }

        parts.Events.Append(new Note("a crash is expected") { Instance = instance.Name });
        return expectation;
    }

    public void Accept()
    {
        lock (_lock)
        {
            // A test can see a crash in the state of the instance or in the event log long before its report is ready.
            _lastAcceptedEvent = parts.Events.Events.Count;
            if (_unaccepted is null)
            {
                return;
            }

            _unaccepted = null;
            _source = new CancellationTokenSource();
        }
    }

    public void AddDetails(Func<Instance, IEnumerable<string>> getDetails)
    {
        ArgumentNullException.ThrowIfNull(getDetails);
        ImmutableInterlocked.Update(ref _details, all => all.Add(getDetails));
    }

    internal IReadOnlyList<string> DescribeCircumstances(Instance crashed) =>
    [
        .. parts.Faults.Active.Where(fault => fault.Applied is not AppliedLinkFault).Select(fault => $"fault: {fault}"),
        .. DescribeLimits(crashed.Plan.Spec.Limits),
        .. _details.SelectMany(getDetails => getDetails(crashed)).Distinct(StringComparer.Ordinal),
    ];

    public Task<CrashReport> AnalyzeAsync(Instance instance, ProcessExit exit, TimeSpan uptime)
    {
        parts.Workspace.Keep($"{instance.Name} crashed");
        Telemetry.RecordInstanceCrash(parts.Name, instance);
        return CrashAnalysis.AnalyzeAsync(parts, instance, exit, uptime, isExpected: false);
    }

    public void Publish(CrashReport report, LifecycleEvent exited, bool cancelsWaits)
    {
        // In one step, so that whoever sees the event or the report also finds the crash waiting to be accepted.
        lock (_lock)
        {
            parts.Events.Append(new InstanceCrashed(report.Summary) { Instance = report.Instance });
            _reports = _reports.Add(report);
            if (cancelsWaits && exited.Sequence > _lastAcceptedEvent)
            {
                CancelWaits(report);
            }
        }
    }

    /// <summary>Reports the limits, because the command line does not show them.</summary>
    private static IEnumerable<string> DescribeLimits(ProcessLimits limits)
    {
        if (limits.OpenFiles is { } files)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"limit of {files} open files");
        }

        if (limits.AddressSpaceBytes is { } bytes)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"limit of {bytes >> 20} MiB of address space");
        }
    }

    /// <summary>Cancels all pending waits with a crash.</summary>
    public void CancelWaits(CrashReport report)
    {
        CancellationTokenSource source;
        lock (_lock)
        {
            _unaccepted ??= report;
            source = _source;
        }

        // Not on this thread: whoever waited may now wait for the end of the very instance whose exit is being handled here.
        _ = source.CancelAsync();
    }

    /// <summary>Makes every later crash an unexpected one.</summary>
    public void ForgetExpectations() => (_expectations, _expectationsOfTest) = ([], []);

    /// <summary>Removes the expectation of an exit and returns the callback that records it; <see langword="null"/> when none is expected.</summary>
    public Func<ProcessExit, TimeSpan, Task<CrashReport>>? TakeExpectedExitHandler(Instance instance)
    {
        // One that ran when its crash was expected may not fail at a later start.
        var expectation = _expectations.Find(e => e.Instance == instance && (e.IsForStart || instance.State != InstanceState.Starting));
        if (expectation is not null)
        {
            expectation.IsSatisfied = true;
            Forget(expectation);
        }
        else if (instance.Parts.Run?.InjectedCrash is null)
        {
            return null;
        }

        return async (exit, uptime) =>
        {
            var report = await CrashAnalysis.AnalyzeAsync(parts, instance, exit, uptime, isExpected: true).ConfigureAwait(false);
            lock (_lock)
            {
                parts.Events.Append(new Note($"expected: {report.Summary}") { Instance = instance.Name });
                _reports = _reports.Add(report);
            }

            expectation?.SetReport(report);
            return report;
        };
    }

    public void Forget(ExpectedCrash expectation) => ImmutableInterlocked.Update(ref _expectations, all => all.Remove(expectation));

    /// <inheritdoc cref="CancelOnCrashAsync{T}(Func{CancellationToken, Task{T}}, CancellationToken)"/>
    public Task CancelOnCrashAsync(Func<CancellationToken, Task> operation, CancellationToken cancellationToken) =>
        CancelOnCrashAsync(Callback.WithResult(operation), cancellationToken);

    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    public async Task<T> CancelOnCrashAsync<T>(Func<CancellationToken, Task<T>> operation, CancellationToken cancellationToken)
    {
        CancellationToken crashToken;
        lock (_lock)
        {
            if (_unaccepted is { } earlier)
            {
                throw new InstanceCrashedException(earlier);
            }

            crashToken = _source.Token;
        }

        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, crashToken);
        try
        {
            return await operation(linkedSource.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (crashToken.IsCancellationRequested && !cancellationToken.IsCancellationRequested && e is not InstanceCrashedException)
        {
            // Whatever the operation says now, the crash is the reason.
            throw new InstanceCrashedException(FirstUnaccepted ?? All.Last(report => !report.WasExpected));
        }
    }
}
