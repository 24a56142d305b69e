using System.Globalization;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.Redis;

/// <summary>
/// The main database of a Redis server that one test has to itself. It has the keys of the baseline, and the whole server is reset after
/// the test.
/// </summary>
public sealed class TestRedis : IRecordableResource
{
    private readonly RedisServer _server;

    internal TestRedis(RedisServer server)
    {
        _server = server;
        FailurePoints = KitServerExtensions.GetFailurePoints([server.Instance], Number.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>The number of the database: 0, except on an existing server.</summary>
    public int Number => _server.MainDatabase;

    /// <summary>The connection string for StackExchange.Redis. It selects this database.</summary>
    public string ConnectionString => _server.ConnectionString;

    /// <summary>The connection string as a URL, for clients in other languages.</summary>
    public string Url => _server.Instance.Access["url"];

    /// <summary>
    /// The failure points at the commands for this database alone. The fixture needs <c>[ObserveConnections]</c>.
    /// <see cref="ExecuteAsync"/> never hits one.
    /// </summary>
    public FailurePointSet FailurePoints { get; }

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => [_server.Instance];

    string IRecordableResource.RecordedDatabase => Number.ToString(CultureInfo.InvariantCulture);

    /// <inheritdoc cref="RedisServer.ExecuteAsync(IReadOnlyList{string})"/>
    public Task<string?> ExecuteAsync(params IReadOnlyList<string> command) =>
        _server.CurrentPrimary.ExecuteAsync(Number, command, CancellationToken.None);
}
