namespace Armadillo.ArangodEmulator.Debugging;

/// <summary>The named switches of a failure-test build. Any name is taken; only those below do something here.</summary>
/// <param name="random">Decides which writes fail at the points that act only sometimes.</param>
internal sealed class FailurePoints(Random random)
{
    /// <summary>No more heartbeats.</summary>
    public const string SendServerState = "HeartbeatThread::sendServerState";

    /// <summary>removeServer gives up after its first try.</summary>
    public const string RemoveServerNoRetry = "removeServer::noRetry";

    /// <summary>Every request is turned away as if the scheduler's queue were full.</summary>
    public const string QueueFull = "queueFull";

    /// <summary>Nothing more reaches the outputs of the log; its entries are kept in memory all the same.</summary>
    public const string LoggerAppend = "Logger::append";

    /// <summary>A write fails before it is kept.</summary>
    public const string FailBeforeIntermediateCommit = "FailBeforeIntermediateCommit";

    /// <summary>The server dies by SIGSEGV before a write is kept.</summary>
    public const string SegfaultBeforeIntermediateCommit = "SegfaultBeforeIntermediateCommit";

    /// <summary>A write is kept, and answered as failed.</summary>
    public const string FailAfterAllCommits = "FailAfterAllCommits";

    /// <summary>The server dies by SIGSEGV after a write is kept and before it is answered.</summary>
    public const string SegfaultAfterAllCommits = "SegfaultAfterAllCommits";

    /// <summary>The source draws a number from 0 to 1000, and fails from 995 on.</summary>
    private const int RandomRange = 1001;
    private const int RandomFailures = 6;

    private readonly Lock _lock = new();

    // Replaced as a whole: it is read with every request and written by tests only.
    private volatile string[] _names = [];

    public IReadOnlyList<string> Names => _names;

    public bool IsSet(string name) => Array.IndexOf(_names, name) >= 0;

    /// <summary>Returns whether one of the points in RocksDBCollection.cpp fails this write.</summary>
    public bool Fails(WriteFailurePoints points) =>
        _names.Length > 0 && points.Names.Any(name => IsSet($"{name}Always") || (IsSet(name) && random.Next(RandomRange) < RandomFailures));

    public void Add(string name)
    {
        lock (_lock)
        {
            _names = IsSet(name) ? _names : [.. _names, name];
        }
    }

    public void Remove(string name)
    {
        lock (_lock)
        {
            _names = [.. _names.Where(n => n != name)];
        }
    }

    public void Clear()
    {
        lock (_lock)
        {
            _names = [];
        }
    }
}

/// <summary>The points that fail one kind of write: at random under these names, and each time with the suffix <c>Always</c>.</summary>
internal sealed record WriteFailurePoints(params string[] Names)
{
    public static WriteFailurePoints Insert { get; } = new("RocksDBCollection::insertFail1", "RocksDBCollection::insertFail2");

    public static WriteFailurePoints Modify { get; } =
        new("RocksDBCollection::modifyFail1", "RocksDBCollection::modifyFail2", "RocksDBCollection::modifyFail3");

    public static WriteFailurePoints Remove { get; } = new("RocksDBCollection::removeFail1", "RocksDBCollection::removeFail2");
}
