namespace Armadillo.Testing.ArangoDb.FailurePoints;

/// <summary>The failure points that act differently in the emulator. ArangoDB counts no hits, so nothing else would reveal that.</summary>
internal static class EmulatedFailurePoints
{
    /// <summary>Returns the warning for a failure point; null if the emulator and a real server agree.</summary>
    public static string? DescribeDifference(string name)
    {
        var realEffect = name switch
        {
            "HeartbeatThread::sendServerState" => "has no effect once the server is running",
            "FailBeforeIntermediateCommit" => "acts only at an intermediate commit of a large transaction",
            "SegfaultBeforeIntermediateCommit" => "acts only at an intermediate commit of a large transaction, and not with SIGSEGV",
            "FailAfterAllCommits" => "acts only at the end of a truncation",
            "SegfaultAfterAllCommits" => "acts only at the end of a truncation, and not with SIGSEGV",
            "queueFull" => "rejects only requests with the header x-arango-async",
            "Logger::append" => "drops only the messages that bypass the logging thread",
            _ => null,
        };
        return realEffect is null ? null : $"a real server differs from the emulator: there, the failure point {name} {realEffect}";
    }
}
