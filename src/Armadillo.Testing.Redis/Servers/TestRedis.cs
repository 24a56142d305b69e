using System.Globalization;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.Redis;

/// <summary>
/// A Redis database that belongs to one test. Tests that ask for one run in parallel on the same server. Redis does not separate the
/// channels of publish and subscribe: give them a prefix.
/// </summary>
public sealed class TestRedis : IRecordableResource
{
    private readonly RedisServer _server;

    internal TestRedis(RedisServer server, int number)
    {
        _server = server;
        Number = number;
        Access = server.DescribeAccess(number);
        FailurePoints = KitServerExtensions.GetFailurePoints([server.Instance], number.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>The number of the database.</summary>
    public int Number { get; }

    /// <summary>The connection string for StackExchange.Redis. Its <c>defaultDatabase</c> is this one.</summary>
    public string ConnectionString => Access["connectionString"];

    /// <summary>The connection string as a URL, for clients in other languages.</summary>
    public string Url => Access["url"];

    /// <summary>
    /// The failure points at the commands for this database alone. Tests that set them still run in parallel. The fixture needs
    /// <c>[ObserveConnections]</c>. <see cref="ExecuteAsync"/> never hits one.
    /// </summary>
    public FailurePointSet FailurePoints { get; }

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => [_server.Instance];

    string IRecordableResource.RecordedDatabase => Number.ToString(CultureInfo.InvariantCulture);

    /// <summary>How often the server had run <c>FLUSHALL</c> before the test; null when that is unknown.</summary>
    internal long? EarlierFlushes { get; init; }

    private Dictionary<string, string> Access { get; }

    /// <inheritdoc cref="RedisServer.ExecuteAsync(IReadOnlyList{string})"/>
    public Task<string?> ExecuteAsync(params IReadOnlyList<string> command) =>
        _server.CurrentPrimary.ExecuteAsync(Number, command, CancellationToken.None);
}
