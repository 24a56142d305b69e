using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Sweeps.Suites;
using Armadillo.Testing.TestLifetime;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

[assembly: SuiteSweep(typeof(SuiteSweeper))]

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Sweeps the writing requests that the tests of a run send to applications in the test process. A test runs undisturbed, and its
/// requests are swept when it has ended, or before their application stops.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle holds nothing that must be released.")]
internal sealed class SuiteSweeper : ISuiteSweep, IStartupWatcher
{
    private readonly AssemblyRun _run;
    private readonly Lazy<SuiteReport> _report;
    private readonly IDisposable _watch;
    private readonly ConcurrentDictionary<TestScope, TestRequests> _tests = [];

    /// <summary>What each application sends while it is idle, by its name and its hosted services.</summary>
    private readonly ConcurrentDictionary<string, Housekeeping> _housekeeping = [];

    /// <summary>Sweeps decide by timers too, so those of parallel tests must not compete for the CPU.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    public SuiteSweeper(AssemblyRun run, ArmadilloOptions options)
    {
        _run = run;
        _report = new Lazy<SuiteReport>(() => new SuiteReport(options, AcceptedFindings.Load(options.SweepAcceptedFile)));
        _watch = HostStartup.Watch(this);
    }

    bool IStartupWatcher.WatchesCaller => true;

    private SuiteReport Report => _report.Value;

    public void BeginTest(TestScope scope, TestIdentity test)
    {
        // A file of accepted findings that cannot be used fails the tests before any time is spent.
        _ = Report;
        _tests[scope] = new TestRequests(test);
    }

    public async Task EndTestAsync(TestScope scope, bool hasFailed, Problems problems)
    {
        if (!_tests.TryGetValue(scope, out var test))
        {
            return;
        }

        if (hasFailed)
        {
            Report.NoteFailedTest();
        }

        await SweepAsync(test, static _ => true, restoresPresent: false).ConfigureAwait(false);
        _tests.TryRemove(scope, out _);
        test.ListOverlappingRoutes().ForEach(route => Report.Omit(route, "it overlapped with another request or a sweep", test.Test));
        test.Dispose();
        if (test.Findings.Count > 0)
        {
            var lines = test.Findings.Select(sweep => $"\n  {RouteSweep.Describe(sweep.Verdict)}: {sweep.Name}, {sweep.Description}");
            var message =
                $"The sweep of this test's requests has found:{string.Concat(lines)}\nThe report at the end of the run has the details.";
            problems.Add(new SweepException(message, [.. test.Findings.Select(sweep => sweep.Name)]));
        }
    }

    public void EndRun(Problems problems)
    {
        _watch.Dispose();
        if (Report.Publish(_run) is { } failure)
        {
            problems.Add(new SweepException(failure, []));
        }
    }

    Task IStartupWatcher.OnStartingAsync() => Task.CompletedTask;

    Task IStartupWatcher.OnBuiltAsync(ApplicationHost host) => Task.CompletedTask;

    Task IStartupWatcher.OnStartedAsync(ApplicationHost host) => Task.CompletedTask;

    void IStartupWatcher.OnConfiguring(IServiceCollection services, Func<ApplicationHost?> getHost) =>
        CaptureAssembly.AddMiddleware(
            services, passAsync => getHost() is { } host ? ObserveAsync(host, services, passAsync) : Task.CompletedTask);

    async Task IStartupWatcher.OnStoppingAsync(ApplicationHost host)
    {
        foreach (var test in _tests.Values)
        {
            await SweepAsync(test, request => request.Host == host, restoresPresent: true).ConfigureAwait(false);
        }
    }

    private static string Identify(ApplicationHost host, IServiceCollection services)
    {
        var hosted = services.Where(service => service.ServiceType == typeof(IHostedService) && !service.IsKeyedService)
            .Select(service => service.ImplementationType?.FullName ?? service.ImplementationFactory?.Method.ToString());
        return string.Join('\n', hosted.Prepend(host.Name));
    }

    private async Task ObserveAsync(ApplicationHost host, IServiceCollection services, Func<Task<CapturedRequest>> passAsync)
    {
        foreach (var (scope, test) in _tests)
        {
            var leases =
                scope.Leases.All.Where(lease => lease.Topology.Parts.Links is not null && lease.Topology.Activity.Hosts.Contains(host));
            if (leases.ToList() is [_, ..] used)
            {
                await RecordAsync(test, used, host, Identify(host, services), passAsync).ConfigureAwait(false);
                return;
            }
        }

        var request = await passAsync().ConfigureAwait(false);
        Report.NoteCall(
            Identify(host, services), request, "it was called outside of a test, or its application uses no observed server of a fixture");
    }

    private async Task RecordAsync(
        TestRequests test, List<TopologyLease> leases, ApplicationHost host, string application, Func<Task<CapturedRequest>> passAsync)
    {
        if (test.IsSweeping)
        {
            return;
        }

        var recorder = await RequestRecorder.TryBeginAsync(leases).ConfigureAwait(false);
        if (recorder is null)
        {
            Report.NoteCall(application, await test.PassOverlappingAsync(passAsync).ConfigureAwait(false), reason: null);
            return;
        }

        await using var endsRecording = recorder.ConfigureAwait(false);
        var overlapCount = test.OverlapCount;
        var timing = new SweepTiming(leases[0].Topology.Parts.Deadlines.Multiplier, leases[0].TestBed.Options.QuietPeriod);
        if (!_housekeeping.TryGetValue(application, out var housekeeping))
        {
            housekeeping = _housekeeping[application] = await recorder.LearnHousekeepingAsync(timing).ConfigureAwait(false);
        }

        var request = await recorder.RecordAsync(host, housekeeping, timing, passAsync).ConfigureAwait(false);
        var hasSucceeded = request.Captured.Status < 400;
        Report.NoteCall(application, request.Captured, hasSucceeded ? "it wrote nothing to an observed server before it responded" : null);
        test.Add(request with { WasOverlapped = test.OverlapCount != overlapCount });
    }

    /// <param name="test">The requests of a test.</param>
    /// <param name="isDue">Selects those to sweep now.</param>
    /// <param name="restoresPresent">Whether the test goes on, and needs its data as it is.</param>
    private async Task SweepAsync(TestRequests test, Func<RecordedRequest, bool> isDue, bool restoresPresent)
    {
        if (test.Take(isDue) is not [_, ..] requests)
        {
            return;
        }

        await _turn.WaitAsync().ConfigureAwait(false);
        test.IsSweeping = true;
        var present = new List<Checkpoint>();
        List<RouteSweep>? results = null;
        try
        {
            var leases = requests.SelectMany(request => request.Traffic).Select(traffic => traffic.Lease).Distinct();
            foreach (var lease in restoresPresent && Report.Selection.MayHaveWork(requests) ? leases : [])
            {
                if (await lease.Baseline!.TryCaptureCheckpointAsync(lease.CleanupTimeout).ConfigureAwait(false) is { } checkpoint)
                {
                    present.Add(checkpoint);
                }
            }

            results = await Report.Selection.SweepAsync(requests, test.Test).ConfigureAwait(false);
            Report.Add(results);
            test.Findings.AddRange(results.Where(result => result.IsFinding));
            foreach (var checkpoint in present)
            {
                await checkpoint.RestoreAsync(CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (results is null)
        {
            var reason = $"the data of its test could not be saved: {SweepSelection.Describe(requests[0], e)}";
            requests.ForEach(request => Report.Omit(request.Route, reason, test.Test));
        }
        finally
        {
            present.ForEach(checkpoint => checkpoint.Dispose());
            test.IsSweeping = false;
            _turn.Release();
        }
    }
}
