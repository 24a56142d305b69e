using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Fails one test if it uses servers through a saved address, without having declared their fixture. Such a test may run beside others on
/// the same data, or may lack a seed that was written for the owner of the fixture.
/// </summary>
/// <param name="run">The run.</param>
/// <param name="test">The test.</param>
/// <remarks>
/// <para>
/// A static field can also hand a test the fixture of another class, or one that code before the run has started by reading its address.
/// While the owner is running, the check sees each request of Npgsql or <c>HttpClient</c>, except to an existing server, which also has the
/// databases of others. When the owner has ended, it also sees each write with any driver, and each request to an application in the test
/// process that uses those servers.
/// </para>
/// <para>
/// It does not see other drivers while the owner is running, or their mere reads afterwards. To tell who has written, later tests take
/// turns on servers that were left running, unless they have a fixture of the same type. They are blamed for the writes of a task that was
/// left running too, if it uses another driver. To avoid both, dispose the fixture.
/// </para>
/// </remarks>
internal sealed class SavedAddresses(AssemblyRun run, TestScope test)
{
    private volatile string? _usedFixture;
    private bool _isReported;

    /// <summary>Returns whether the tests on some servers depend on a reset.</summary>
    public static bool IsReset(TestBed testBed)
    {
        try
        {
            return !testBed.SharesData && SetUpData.Of(testBed).IsReset(testBed);
        }
        catch (ObjectDisposedException)
        {
            // Its owner runs in parallel.
            return false;
        }
    }

    /// <summary>Notes that the test has sent a request, which only some drivers show.</summary>
    public void NoteRequest(TestBed testBed, Instance server)
    {
        if (!server.Plan.Spec.IsLaunched)
        {
            // An existing server also has the databases of others, and its address does not show whose the request is for.
            return;
        }

        // A test can also start or stop a fixture, whose migrations, seeds and cleanup then run in the context of that test.
        var isOfFixture = testBed.Access.EntryCount == 0 || testBed.IsStopping || ResourceOwner.Current is { IsFixture: true };
        if (!isOfFixture && !IsDeclared(testBed) && IsReset(testBed))
        {
            _usedFixture = testBed.FixtureName;
        }
    }

    /// <summary>Returns the step that notices other drivers, on servers that the test has got only because it might use them.</summary>
    public TestStep CreateCheck(TestBed testBed, Topology topology, LeasedTest leased, StepCleanup cleanup, bool isShared) =>
        new Check(this, testBed, topology, leased, cleanup, isShared);

    public void Report(TestEnd end)
    {
        if (_usedFixture is { } fixture && !_isReported)
        {
            _isReported = true;
            end.Problems.Add(DeclarationAdvice.RefuseSavedAddress(fixture, test.TestClass.Name));
            end.IsExplained = true;
        }
    }

    private bool IsDeclared(TestBed testBed) => test.Leases.Find(testBed) is { IsPrecaution: false }
        || run.Fixtures.Any(fixture => fixture.TestBed == testBed && (test.Has(fixture) || fixture.Owners.Includes(test)));

    private sealed class Check(
        SavedAddresses addresses, TestBed testBed, Topology topology, LeasedTest test, StepCleanup cleanup, bool isShared) : TestStep
    {
        private List<ApplicationHost> _hosts = [];
        private int _requestCount;
        private long _lastTracedRequest;
        private ChangeWatch? _watch;

        public override async Task BeginAsync()
        {
            if (isShared)
            {
                return;
            }

            var baseline = testBed.Baselines.GetActive(topology);
            _hosts = [.. topology.Activity.Hosts];
            _requestCount = CountRequests();
            _lastTracedRequest = topology.Parts.Requests.Count;

            // An application may write without any test.
            if (_hosts.Count == 0 && baseline.GetApplications().Count == 0)
            {
                _watch = await ChangeWatch.BeginAsync(baseline, test.CancellationToken).ConfigureAwait(false);
            }
        }

        public override async Task ExamineAsync(TestEnd end)
        {
            if (!cleanup.CanGoOn || addresses.IsDeclared(testBed))
            {
                return;
            }

            var changes = _watch is null ? [] : await _watch.FindChangesAsync(CancellationToken.None).ConfigureAwait(false);
            if ((changes.Exists(change => change.IsProven) && !HasOtherSender()) || CountRequests() > _requestCount)
            {
                addresses._usedFixture = testBed.FixtureName;
                addresses.Report(end);
            }
        }

        /// <summary>The test that has started the fixture may also have left a task running, which goes on writing.</summary>
        private bool HasOtherSender() => topology.Parts.Requests.Requests
            .Any(request => request.Number > _lastTracedRequest && !request.IsOwn && request.Test != test.Run.Test);

        private int CountRequests() => _hosts.Sum(host => host.RequestCount);
    }
}
