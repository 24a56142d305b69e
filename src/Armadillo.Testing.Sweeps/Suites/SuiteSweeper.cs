using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Runs;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Sweeps the writing requests that the tests of a run send to applications in the test process. A test runs first, and its requests are
/// swept when it has ended, or before their application stops.
/// </summary>
/// <remarks>
/// The sweep of a suite adds middleware to each host in the test process. The core loads that assembly on demand, so it does not depend on
/// ASP.NET Core. Just before a request's first write, the kits capture a <c>Checkpoint</c>, to which each run of that request returns.
/// <c>TestSelection</c> chooses the requests to sweep. It works on plain data, and reaches the servers only through <c>ISweepRunner</c>.
/// Every endpoint, request, pair and <c>SweepGap</c> goes into the <c>SuiteLedger</c>, from which the verdicts are computed.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle holds nothing that must be released.")]
internal sealed class SuiteSweeper : ISuiteSweep, IStartupWatcher
{
    private readonly AssemblyRun _run;
    private readonly TimeSpan? _timeLimit;
    private readonly SweepSelection _selection;
    private readonly SuitePublisher _publisher;
    private readonly IDisposable _watch;
    private readonly TestCode _testCode = new();
    private readonly ReplayedFakes _replayedFakes = new();
    private readonly ConcurrentDictionary<TestScope, TestRequestSweeper> _tests = [];

    /// <summary>What each application sends while it is idle, by its <see cref="ApplicationIdentity"/>.</summary>
    private readonly ConcurrentDictionary<string, Housekeeping> _housekeeping = [];

    /// <summary>The findings of each test that has any. A retry of the test sweeps nothing again, and must still fail.</summary>
    private readonly ConcurrentDictionary<string, IReadOnlyList<RouteSweep>> _findings = [];

    /// <summary>The applications whose endpoints are in the ledger.</summary>
    private readonly ConditionalWeakTable<ApplicationHost, object> _listedHosts = [];

    /// <summary>Sweeps decide by timers too, so those of parallel tests must not compete for the CPU.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    public SuiteSweeper(AssemblyRun run, ArmadilloOptions options)
    {
        (_run, _timeLimit) = (run, options.SweepTimeLimit);
        var ledger = new SuiteLedger(options);
        _publisher = new SuitePublisher(ledger, options, run.Services.GetRequiredService<IOptions<TestOptions>>())
        {
            Annotate = run.CiReport.AnnotateFinding,
        };
        _selection = new SweepSelection(ledger) { Publisher = _publisher };
        _publisher.Begin();
        _watch = HostStartup.Watch(this);
    }

    bool IStartupWatcher.WatchesCaller => true;

    private SuiteLedger Ledger => _selection.Ledger;

    public void BeginTest(TestScope scope, TestIdentity test)
    {
        // A file of accepted findings that cannot be used fails the tests before any time is spent.
        var runner = new RequestRunner(_publisher, Ledger, () => _timeLimit - _publisher.Clock.Elapsed);
        var requests = new TestRequests(scope, test, Ledger, ListFixtures);
        _tests[scope] = new TestRequestSweeper(test.Id, requests, new TestSelection(_selection, test, runner), runner);
    }

    public string? FindReasonToIgnoreFailure(TestScope scope) => _tests.GetValueOrDefault(scope)?.ReplayedFake is { } service
        ? $"It has failed, which does not count, because the sweep's replays have also called its {service}. Run it without Sweep."
        : null;

    public async Task EndTestAsync(TestScope scope, bool hasFailed, Problems problems)
    {
        if (!_tests.TryGetValue(scope, out var test))
        {
            return;
        }

        if (hasFailed)
        {
            _publisher.AddFailedTest();
        }

        try
        {
            await SweepAsync(test, restoreAfterwards: false).ConfigureAwait(false);
        }
        finally
        {
            _tests.TryRemove(scope, out _);
            test.Requests.Dispose();
        }

        if (test.Findings.Count > 0)
        {
            _findings[test.Id] = test.Findings;
        }

        if (_findings.TryGetValue(test.Id, out var findings))
        {
            // Elsewhere, some runners and verbosities hide the report.
            var message = SuiteText.DescribeForTest(findings, _publisher.Accepted, isConsoleShown: HostPlatform.IsLinux, _publisher.Writer);
            problems.Add(new SweepException(message, [.. findings.Select(sweep => sweep.Name).Distinct()]));
        }
    }

    public async Task EndRunAsync(Problems problems)
    {
        _watch.Dispose();
        await _publisher.SaveUnsweptRoutesAsync().ConfigureAwait(false);
        if (_publisher.End(_run.CiReport.AppendSummary) is { } failure)
        {
            problems.Add(new SweepException(failure, []));
        }
    }

    void IStartupWatcher.OnConfiguring(IServiceCollection services, Func<ApplicationHost?> getHost) =>
        CaptureAssembly.AddMiddleware(
            services, passAsync => getHost() is { } host ? ObserveAsync(host, services, passAsync) : Task.CompletedTask);

    void IStartupWatcher.OnConfigured(IServiceCollection services) =>
        FakeRegistrations.Wrap(services, _testCode, Ledger.Ignored.Covers, _replayedFakes);

    async Task IStartupWatcher.OnStoppingAsync(ApplicationHost host)
    {
        foreach (var test in _tests.Values.Where(test => test.Requests.HasWaiting(host)))
        {
            await SweepAsync(test, restoreAfterwards: true).ConfigureAwait(false);
        }
    }

    private static string Identify(ApplicationHost host, IServiceCollection services, SweptServers servers)
    {
        var names = servers.Topologies.SelectMany(topology => topology.Instances).Select(servers.GetName).Order(StringComparer.Ordinal);
        return ApplicationIdentity.Of(names.Prepend(host.Name), services, host.FindService<IConfiguration>());
    }

    private Task ObserveAsync(ApplicationHost host, IServiceCollection services, Func<Task<CapturedRequest>> passAsync) =>
        UnwatchedRequests.RecordOrAddAsync(Ledger, host.Name, passAsync, passOnceAsync => RecordAsync(host, services, passOnceAsync));

    private async Task RecordAsync(ApplicationHost host, IServiceCollection services, Func<Task<CapturedRequest>> passAsync)
    {
        var test = FindTest(host);
        if (test is { IsSweeping: false })
        {
            if (host.FindService<ApplicationFakes>() is { } fakes)
            {
                test.AddFakes(fakes);
            }

            await test.Requests.RecordAsync(host, GetHousekeepingAsync, PassAsync).ConfigureAwait(false);
        }
        else if (test is null)
        {
            var wasKnown = UsesFixture(host);
            AddOutsideOfTests(host, await PassAsync().ConfigureAwait(false), wasKnown);
        }

        async Task<CapturedRequest> PassAsync()
        {
            var request = await passAsync().ConfigureAwait(false);
            if (_listedHosts.TryAdd(host, Ledger))
            {
                Ledger.AddEndpoints(request.ListRoutes(), host.Name);
            }

            if (request.Route is { } route)
            {
                Ledger.AddReceiver(route, host.Name);
            }

            return request;
        }

        async Task<Housekeeping> GetHousekeepingAsync(SweptServers servers, Func<Task<Housekeeping>> learnAsync)
        {
            var application = Identify(host, services, servers);
            return _housekeeping.GetValueOrDefault(application) ?? (_housekeeping[application] = await learnAsync().ConfigureAwait(false));
        }
    }

    /// <summary>A request has no context of its test, which is therefore found by the servers that its application uses.</summary>
    private TestRequestSweeper? FindTest(ApplicationHost host)
    {
        var tests = _tests.Values.Where(test => test.Requests.Leases.Count > 0).ToList();
        if (UsesFixture(host))
        {
            return tests.Find(test => test.Requests.Serves(host));
        }

        // The application may read its connection string only when a request needs it.
        var candidates = tests.Count == 1
            ? tests
            : tests.FindAll(test => test.Requests.Leases.Exists(lease => lease.Topology.Activity.IsKnownToBuilder(host)));
        return candidates is [var only] ? only : null;
    }

    private bool UsesFixture(ApplicationHost host) => ListFixtures(host).Count > 0;

    /// <summary>Returns the running fixtures whose addresses an application is known to have.</summary>
    private List<TestBed> ListFixtures(ApplicationHost host) =>
    [
        .. _run.Fixtures.Select(fixture => fixture.TestBed).OfType<TestBed>().Distinct()
            .Where(testBed => testBed.Topology?.Activity.Hosts.Contains(host) == true),
    ];

    private void AddOutsideOfTests(ApplicationHost host, CapturedRequest request, bool wasKnown)
    {
        if (!UsesFixture(host))
        {
            Ledger.AddWithoutServer(request.Route);
            return;
        }

        var reason = wasKnown
            ? "it was sent while no test had the servers of its application, as in a set-up"
            : "its application first asked for a fixture during this request, so its test was unknown";
        UnwatchedRequests.Add(Ledger, request, reason, test: null, onlyIfUnsafe: true);
    }

    private async Task SweepAsync(TestRequestSweeper test, bool restoreAfterwards)
    {
        if (await test.Requests.TakeAsync().ConfigureAwait(false) is not [_, ..] requests)
        {
            return;
        }

        await _turn.WaitAsync().ConfigureAwait(false);
        _publisher.Clock.Start();
        try
        {
            await test.SweepAsync(requests, _selection, restoreAfterwards).ConfigureAwait(false);
        }
        catch (Exception e) when (restoreAfterwards && !HookBoundary.IsDeliberate(e))
        {
            // The test is stopping its application, and will not get this exception.
            foreach (var request in requests)
            {
                UnwatchedRequests.Add(Ledger, request.Captured, UnwatchedRequests.OwnError, test: null, onlyIfUnsafe: request.OnlyReads);
            }

            throw;
        }
        finally
        {
            _publisher.Clock.Stop();
            _turn.Release();
        }
    }
}
