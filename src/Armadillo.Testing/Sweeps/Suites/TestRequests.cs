namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>The writing requests of one test, with their checkpoints. Safe for use from several threads.</summary>
/// <param name="test">The test.</param>
internal sealed class TestRequests(TestIdentity test) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly List<RecordedRequest> _all = [];
    private readonly List<RecordedRequest> _waiting = [];

    public TestIdentity Test => test;

    /// <summary>Whether its requests are being swept, so that the calls of one application to another are copies too.</summary>
    public bool IsSweeping { get; set; }

    public List<RouteSweep> Findings { get; } = [];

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
