using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.FailurePoints;
using Armadillo.Testing.MongoDb.Protocol;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.MongoDb;

/// <summary>A running MongoDB server or replica set. The server is reset to its baseline after each test that asks for it.</summary>
/// <remarks>
/// <para>The reset follows these rules:</para>
/// <list type="bullet">
/// <item><description>While an application is running, new collections and indexes stay, and the collections are emptied. Otherwise they
/// are dropped. What is proven to be a test's is removed even then.</description></item>
/// <item><description>During a reset, an application's transaction waits up to 5 s for a lock instead of 5 ms, so that the reset does not
/// make it fail.</description></item>
/// <item><description>Open transactions get 1 s to end, and are then aborted. Writers wait while the baseline is
/// captured.</description></item>
/// <item><description>The server keeps the files of dropped collections open for snapshot reads. Whenever 150 have accumulated, the kit
/// discards the history, so an older snapshot session may fail. Set <c>minSnapshotHistoryWindowInSeconds</c> in <c>Settings</c>
/// to prevent that.</description></item>
/// </list>
/// <para>
/// MongoDB's change streams see the writes of the fast path. If an application gets such an event, the reset waits until the system is
/// idle, and undoes the response too.
/// </para>
/// <para>
/// The reset cannot prove that an object is a test's until a client with an <c>appName</c> has connected, or once the application has used
/// a client of the tests. Neither can it with TLS or compression, on a set with several members, or beside a second application in the test
/// process. A collection also stays if the application has added an index or a validator, or while a change stream is open.
/// </para>
/// </remarks>
[ExclusiveAccess]
public sealed class MongoDbServer : IRecordableResource
{
    private const int StepDownSeconds = 20;

    internal MongoDbServer(Topology topology, IReadOnlyList<Instance> members, ResetExclusions exclusions, bool keepsHistory)
    {
        (Topology, Members, Exclusions) = (topology, members, exclusions);
        DroppedFiles = new DroppedFiles(members, keepsHistory);
        foreach (var member in members)
        {
            member.FailurePoints.UseServer(new MemberFailurePoints(member));
        }
    }

    /// <summary>The instances of the members, which a test can kill, isolate or set failure points on.</summary>
    public IReadOnlyList<Instance> Members { get; }

    /// <summary>The first member, which is the only one of a single server.</summary>
    public Instance Instance => Members[0];

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => Members;

    /// <summary>The connection string for any driver, with all members and the database of the spec.</summary>
    public string ConnectionString => Instance.Access["connectionString"];

    /// <summary>The connection string of <c>root</c>. It is <see cref="ConnectionString"/> without an <c>ApplicationUser</c>.</summary>
    public string OwnerConnectionString => MongoUrl.GetOwnerUrl(Instance.Access);

    internal Topology Topology { get; }

    internal ResetExclusions Exclusions { get; }

    internal DroppedFiles DroppedFiles { get; }

    /// <summary>Waits until exactly one running member is the primary, and returns it.</summary>
    /// <param name="timeout">The timeout. Default: 60 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">There is no primary, or several. The message contains the role of each member.</exception>
    public Task<Instance> WaitForPrimaryAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Topology.WaitForLeaderAsync(Members, timeout, cancellationToken);

    /// <summary>Makes the primary hand over to a secondary that has caught up, and returns the new primary.</summary>
    /// <exception cref="InvalidOperationException">There is only one member, or no secondary can take over.</exception>
    public async Task<Instance> StepDownAsync(CancellationToken cancellationToken = default)
    {
        if (Members.Count == 1)
        {
            throw new InvalidOperationException($"{Instance.Name} has no secondary. Set {nameof(MongoDbSpec.Members)} in its spec to 3.");
        }

        Topology.ThrowIfTestShares("An election of the primary");
        var primary = await WaitForPrimaryAsync(null, cancellationToken).ConfigureAwait(false);
        await MongoConnection.RunAsync(primary, new("replSetStepDown", StepDownSeconds), cancellationToken).ConfigureAwait(false);
        return await Topology.WaitForNewLeaderAsync(primary, null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sets the failure point <c>failCommand</c> on the primary. It needs no observed connections.</summary>
    /// <param name="fail">The failure, for example <c>CommandFailure.CloseConnection("insert").Once()</c>.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<ActiveFailurePoint> FailCommandAsync(Fail fail, CancellationToken cancellationToken = default)
    {
        var primary = await WaitForPrimaryAsync(null, cancellationToken).ConfigureAwait(false);
        return await primary.FailurePoints.SetAsync("failCommand", fail, cancellationToken).ConfigureAwait(false);
    }

    internal async Task<MongoConnection> ConnectToPrimaryAsync(CancellationToken cancellationToken) => await MongoConnection
        .OpenAsync(await WaitForPrimaryAsync(null, cancellationToken).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);

    internal async Task<IReadOnlyList<string>> DescribeAsync(CancellationToken cancellationToken)
    {
        var status = await MongoConnection.RunAsync(Instance, new("replSetGetStatus", 1), cancellationToken).ConfigureAwait(false);
        return [.. Members.Zip(status["members"].AsBsonArray, (member, state) => $"{member.Name}: {state}")];
    }
}
