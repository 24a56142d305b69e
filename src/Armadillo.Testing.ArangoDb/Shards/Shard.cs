namespace Armadillo.Testing.ArangoDb;

/// <summary>A shard of a collection and where its copies are.</summary>
/// <param name="Name">For example <c>s10023</c>.</param>
/// <param name="Collection">Name of the collection.</param>
/// <param name="Database">Name of the database.</param>
/// <param name="Leader">The planned leader; <see langword="null"/> while it has resigned.</param>
/// <param name="Followers">The planned followers.</param>
/// <param name="InSyncServers">The servers that have all data, the leader first.</param>
public sealed record Shard(string Name, string Collection, string Database, ArangoServer? Leader, IReadOnlyList<ArangoServer> Followers, IReadOnlyList<ArangoServer> InSyncServers)
{
    /// <summary>Whether the planned leader leads and all followers are in sync.</summary>
    public bool IsInSync => Leader is not null && InSyncServers.Count > 0 && InSyncServers[0] == Leader && Followers.All(InSyncServers.Contains);

    /// <summary>Whether its collection uses <c>distributeShardsLike</c>, so that it moves with a shard of another one.</summary>
    internal bool IsDistributedLikeAnother { get; init; }

    /// <summary>The number of copies that its collection asks for; null for a satellite collection.</summary>
    internal int? ReplicationFactor { get; init; }

    /// <inheritdoc/>
    public override string ToString() =>
        $"{Database}/{Collection}/{Name} led by {Leader?.Name ?? "nobody"}, followers {JoinNames(Followers)}, in sync {JoinNames(InSyncServers)}";

    private static string JoinNames(IEnumerable<ArangoServer> servers) => string.Join(", ", servers.Select(s => s.Name)) is { Length: > 0 } names ? names : "none";
}
