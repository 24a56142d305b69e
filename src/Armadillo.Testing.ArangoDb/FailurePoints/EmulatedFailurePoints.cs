using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.FailurePoints;

/// <summary>
/// The failure points that the emulator implements. Like ArangoDB, it accepts any name and counts no hits, so only this list reveals that
/// a point would do nothing, or acts differently on a real server.
/// </summary>
internal static class EmulatedFailurePoints
{
    private const string AtIntermediateCommit = "acts only at an intermediate commit of a large transaction";
    private const string AtTruncation = "acts only at the end of a truncation";

    private static readonly ArangoRole[] _withData = [ArangoRole.SingleServer, ArangoRole.DbServer];
    private static readonly ArangoRole[] _allRoles = Enum.GetValues<ArangoRole>();

    /// <summary>Each of these fails a few writes at random, and all writes with the suffix <c>Always</c>.</summary>
    private static readonly string[] _randomPoints =
    [
        "RocksDBCollection::insertFail1", "RocksDBCollection::insertFail2", "RocksDBCollection::modifyFail1",
        "RocksDBCollection::modifyFail2", "RocksDBCollection::modifyFail3", "RocksDBCollection::removeFail1",
        "RocksDBCollection::removeFail2",
    ];

    private static readonly EmulatedPoint[] _points =
    [
        .. _randomPoints.Select(name => new EmulatedPoint($"{name}Always", _withData)),
        .. _randomPoints.Select(name => new EmulatedPoint(name, _withData)),
        new("removeServer::noRetry", [ArangoRole.Coordinator]),
        new("HeartbeatThread::sendServerState", [ArangoRole.DbServer, ArangoRole.Coordinator], "has no effect once the server is running"),
        new("FailBeforeIntermediateCommit", _withData, AtIntermediateCommit),
        new("SegfaultBeforeIntermediateCommit", _withData, $"{AtIntermediateCommit}, and not with SIGSEGV"),
        new("FailAfterAllCommits", _withData, AtTruncation),
        new("SegfaultAfterAllCommits", _withData, $"{AtTruncation}, and not with SIGSEGV"),
        new("queueFull", _allRoles, "rejects only requests with the header x-arango-async"),
        new("Logger::append", _allRoles, "drops only the messages that bypass the logging thread"),
    ];

    public static IEnumerable<string> Names => _points.Select(point => point.Name);

    /// <summary>Returns why a failure point would do nothing; null if it acts.</summary>
    /// <param name="name">The name of the point.</param>
    /// <param name="roles">The roles of the servers on which it is set.</param>
    public static string? FindProblem(string name, IReadOnlyCollection<ArangoRole> roles)
    {
        if (Find(name) is not { } known)
        {
            return $"The failure point {name} would do nothing, because the emulator does not implement it. "
                + $"The nearest name that it knows is {Spelling.FindNearest(name, Names)}. "
                + "For a point that only a real server has, choose that server with ARMADILLO_ARANGOD.";
        }

        return known.Roles.Intersect(roles).Any()
            ? null
            : $"The failure point {name} would do nothing on a server with the role {Describe(roles)}. "
                + $"Set it on one with the role {Describe(known.Roles)}.";
    }

    /// <summary>Returns the warning for a failure point; null if it acts as its name suggests, and as on a real server.</summary>
    public static string? FindWarning(string name)
    {
        if (_randomPoints.Contains(name))
        {
            return $"the failure point {name} fails only about 6 of 1,000 writes, at random. {name}Always fails each one";
        }

        return Find(name)?.RealEffect is { } effect
            ? $"a real server differs from the emulator: there, the failure point {name} {effect}"
            : null;
    }

    private static EmulatedPoint? Find(string name) => Array.Find(_points, point => point.Name == name);

    private static string Describe(IEnumerable<ArangoRole> roles) => string.Join(" or ", roles.Distinct());

    /// <param name="Name">The name in ArangoDB's source.</param>
    /// <param name="Roles">The servers on which it acts.</param>
    /// <param name="RealEffect">What it does on a real server; null when the emulator does the same.</param>
    private sealed record EmulatedPoint(string Name, ArangoRole[] Roles, string? RealEffect = null);
}
