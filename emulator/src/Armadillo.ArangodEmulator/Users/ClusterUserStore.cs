using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Agency.Store;
using Armadillo.ArangodEmulator.Authentication;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Documents;
using Armadillo.ArangodEmulator.Server;
using Armadillo.ArangodEmulator.Supervision;

namespace Armadillo.ArangodEmulator.Users;

/// <summary>
/// The users of a cluster, as a coordinator knows them: documents of _users. As in arangod, it reads them again after its own changes,
/// on request, and when its heartbeat finds a new Sync/UserVersion in the agency.
/// </summary>
internal sealed class ClusterUserStore(string dataDirectory, RootUser root, TimeProvider time) : UserStore(dataDirectory, root, time)
{
    private const string VersionPath = "Sync/UserVersion";

    private static readonly TimeSpan _readLimit = TimeSpan.FromSeconds(2);

    private readonly Lock _versions = new();
    private ServerContext? _server;
    private long _noticed;
    private long _read = -1;

    private ClusterMember? Cluster => _server?.Cluster;

    public void Attach(ServerContext server) => _server = server;

    public override void NoticeVersion()
    {
        lock (_versions)
        {
            _noticed = (Cluster?.Cache.Now.Tree.At(VersionPath) as NumberValue)?.Integer ?? 0;
        }
    }

    public override async ValueTask RefreshAsync(CancellationToken cancellationToken)
    {
        long version;
        lock (_versions)
        {
            version = _noticed;
            if (version == _read)
            {
                return;
            }
        }

        if (await TryReadAllAsync(cancellationToken) is not { } users)
        {
            return;
        }

        lock (_versions)
        {
            // A request that began later may have finished first.
            if (version == _noticed || version > _read)
            {
                Show(users);
                _read = version;
            }
        }
    }

    public override async Task ReloadAsync(CancellationToken cancellationToken)
    {
        var cluster = Cluster ?? throw new DataError(503, 503, "service unavailable due to startup");
        if (await cluster.CommitAsync(new Change().Increment(VersionPath), cancellationToken) is { } index)
        {
            await cluster.Cache.SeenAsync(index, cancellationToken);
        }

        NoticeVersion();
        await RefreshAsync(cancellationToken);
    }

    public override async Task<IReadOnlyCollection<User>> ListStoredAsync(CancellationToken cancellationToken) =>
        await TryReadAllAsync(cancellationToken) ?? All;

    /// <summary>Other coordinators change users, too: whoever was faster is read again.</summary>
    public override async Task<User> ChangeAsync(string name, Func<User?, User> change, CancellationToken cancellationToken)
    {
        while (true)
        {
            var present = await ReadAsync(name, cancellationToken);
            var changed = change(present is null ? null : UserDocument.Read(present));
            var document = UserDocument.From(changed);
            try
            {
                await WriteAsync(
                    present is null
                        ? new DocumentCommand(DocumentVerb.Insert, new DocumentOptions(), [new DocumentItem(null, document)])
                        : new DocumentCommand(
                            DocumentVerb.Replace, new DocumentOptions { IfMatch = (string?)present["_rev"] }, [new DocumentItem(UserDocument.Key(name), document)]),
                    cancellationToken);
                return changed;
            }
            catch (DataError e) when (e.Number is 1200 or 1202 or 1210)
            {
                // Changed, removed or made by somebody else since it was read.
            }
        }
    }

    public override Task RemoveAsync(string name, CancellationToken cancellationToken) => WriteAsync(
        new DocumentCommand(DocumentVerb.Remove, new DocumentOptions(), [new DocumentItem(UserDocument.Key(name), null)]), cancellationToken);

    private async Task<JsonObject?> ReadAsync(string name, CancellationToken cancellationToken)
    {
        var documents = await _server!.Collections.FindAsync(Database.System, UserDocument.Collection, cancellationToken);
        var outcome = (await documents.ApplyAsync(
            new DocumentCommand(DocumentVerb.Read, new DocumentOptions(), [new DocumentItem(UserDocument.Key(name), null)]), cancellationToken))[0];
        return outcome.Error is { Number: 1202 } ? null : outcome.Get();
    }

    /// <returns>Null while nobody leads the shard. Those who were known then stay known.</returns>
    private async Task<IReadOnlyCollection<User>?> TryReadAllAsync(CancellationToken cancellationToken)
    {
        if (Cluster?.Plan.Find(Database.System, UserDocument.Collection) is null)
        {
            return null;
        }

        using var limit = new CancellationTokenSource(_readLimit, _server!.Time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var documents = await _server.Collections.FindAsync(Database.System, UserDocument.Collection, both.Token);
            return [.. (await documents.AllAsync(both.Token)).Select(UserDocument.Read)];
        }
        catch (Exception e) when (e is DataError or AgencyUnreachableException or OperationCanceledException)
        {
            return null;
        }
    }

    private async Task WriteAsync(DocumentCommand command, CancellationToken cancellationToken)
    {
        var documents = await _server!.Collections.FindAsync(Database.System, UserDocument.Collection, cancellationToken);
        (await documents.ApplyAsync(command, cancellationToken))[0].Get();
        await ReloadAsync(cancellationToken);
    }
}
