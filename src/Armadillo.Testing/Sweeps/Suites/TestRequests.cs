namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>The writing requests of one test, with their checkpoints. Safe for use from several threads.</summary>
/// <param name="test">The test.</param>
internal sealed class TestRequests(TestIdentity test) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly List<RecordedRequest> _all = [];
    private readonly List<RecordedRequest> _waiting = [];
    private readonly List<CapturedRequest> _overlapping = [];
    private int _overlapCount;

    public TestIdentity Test => test;

    /// <summary>Whether its requests are being swept, so that the calls of one application to another are copies too.</summary>
    public bool IsSweeping { get; set; }

    public List<RouteSweep> Findings { get; } = [];

    /// <summary>How many requests have begun while another request or a sweep of the test itself was using the connections.</summary>
    public int OverlapCount => Volatile.Read(ref _overlapCount);

    /// <summary>Passes on a request whose statements cannot be told from those of another.</summary>
    public async Task<CapturedRequest> PassOverlappingAsync(Func<Task<CapturedRequest>> passAsync)
    {
        Interlocked.Increment(ref _overlapCount);
        var request = await passAsync().ConfigureAwait(false);
        lock (_lock)
        {
            _overlapping.Add(request);
        }

        return request;
    }

    /// <summary>Returns the routes of the overlapping requests that may have written, and are no copy of one that was recorded.</summary>
    public List<string> ListOverlappingRoutes()
    {
        lock (_lock)
        {
            var anyMayHaveWritten = _all.Exists(recorded => recorded.WasOverlapped);
            var missed = _overlapping.Where(request => anyMayHaveWritten || request.Method is not ("GET" or "HEAD" or "OPTIONS"))
                .Where(request => !_all.Exists(recorded => RecordedRequest.AreCopies(recorded.Captured, request)));
            return [.. missed.Select(RecordedRequest.NameRoute).Distinct()];
        }
    }

    /// <summary>Keeps a request if it has written anything.</summary>
    public void Add(RecordedRequest request)
    {
        if (!request.Traffic.Exists(traffic => traffic.HasWritten))
        {
            Release(request);
            return;
        }

        lock (_lock)
        {
            _all.Add(request with { Earlier = [.. _all] });
            _waiting.Add(_all[^1]);
        }
    }

    /// <summary>Returns requests that have not been swept, in the order in which they were sent.</summary>
    public List<RecordedRequest> Take(Func<RecordedRequest, bool> isDue)
    {
        lock (_lock)
        {
            var due = _waiting.Where(isDue).ToList();
            _waiting.RemoveAll(request => isDue(request));
            return due;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _all.ForEach(Release);
        }
    }

    private static void Release(RecordedRequest request) => request.Traffic.ForEach(traffic => traffic.Checkpoint?.Dispose());
}
