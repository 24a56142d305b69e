using Armadillo.Testing.Chaos.Nemeses;

namespace Armadillo.Testing.Chaos;

/// <summary>Selects the servers that a fault affects. The servers are chosen again for each fault, from the seed of the run.</summary>
/// <remarks>
/// The leader is the server whose <c>Leader</c> condition holds, the primary of MongoDB or of replicated PostgreSQL, or the leader of
/// ArangoDB's agency. A role is not a name: a <c>PostgresSpec</c> named <c>db</c> is <c>Target.Servers("db")</c> or
/// <c>Target.Role("postgres")</c>.
/// </remarks>
public sealed class Target
{
    private readonly string _description;
    private readonly string _requirement;
    private readonly Func<IReadOnlyList<Instance>, List<Instance[]>> _findGroups;
    private readonly Func<int, int>? _getCount;
    private readonly string? _role;

    /// <param name="description">The target in words.</param>
    /// <param name="requirement">What the topology must have.</param>
    /// <param name="findGroups">Returns the groups, of which one is chosen.</param>
    /// <param name="getCount">Returns how many of a group of this size are chosen; null for its leader.</param>
    /// <param name="role">The only role that counts; null for all.</param>
    private Target(
        string description,
        string requirement,
        Func<IReadOnlyList<Instance>, List<Instance[]>> findGroups,
        Func<int, int>? getCount,
        string? role = null) =>
        (_description, _requirement, _findGroups, _getCount, _role) = (description, requirement, findGroups, getCount, role);

    /// <summary>Any one server.</summary>
    public static Target One { get; } = new("one server", "a server", AsOneGroup, static _ => 1);

    /// <summary>The server that is the leader when the fault begins. If several roles have a leader, one of them is chosen.</summary>
    public static Target Leader { get; } = new(
        "the leader",
        $"servers with {nameof(ServerSpec.Leader)} in their spec",
        ServerPool.GroupByLeader,
        getCount: null);

    /// <summary>The largest minority of one role that has at least three servers.</summary>
    public static Target Minority { get; } =
        new("a minority", "a role with at least three servers", static servers => FindRoles(servers, 3), static size => (size - 1) / 2);

    /// <summary>The smallest majority of one role that has at least two servers.</summary>
    public static Target Majority { get; } =
        new("a majority", "a role with at least two servers", static servers => FindRoles(servers, 2), static size => (size / 2) + 1);

    /// <summary>All servers, including applications.</summary>
    public static Target All { get; } = new("all servers", "a server", AsOneGroup, static size => size);

    /// <summary>Returns the target that selects all servers of a role.</summary>
    public static Target Role(string role) => All.Of(role);

    /// <summary>Returns the target that selects the servers with these names.</summary>
    public static Target Servers(params string[] names)
    {
        ArgumentNullException.ThrowIfNull(names);
        ArgumentOutOfRangeException.ThrowIfZero(names.Length, nameof(names));
        HashSet<string> wanted = [.. names];
        return new(string.Join(", ", names), "running servers with these names", FindNamed, static size => size);

        List<Instance[]> FindNamed(IReadOnlyList<Instance> servers) =>
            servers.Where(server => wanted.Contains(server.Name)).ToArray() is var named && named.Length == wanted.Count ? [named] : [];
    }

    /// <summary>Returns this target among the servers of one role, as in <c>Target.One.Of("dbserver")</c>.</summary>
    /// <remarks>
    /// Without this, the seed chooses among the roles that fit. The replicas of PostgreSQL have the role <c>postgres-replica</c>.
    /// </remarks>
    public Target Of(string role)
    {
        ArgumentException.ThrowIfNullOrEmpty(role);
        return new(_description, _requirement, _findGroups, _getCount, role);
    }

    /// <inheritdoc/>
    public override string ToString() => _role is null ? _description : $"{_description} of the role '{_role}'";

    /// <exception cref="InvalidOperationException">The topology has no such servers.</exception>
    internal void Validate(ServerPool pool) => FindGroups(pool);

    /// <summary>Returns the fewest servers that it may hit.</summary>
    /// <exception cref="InvalidOperationException">The topology has no such servers.</exception>
    internal int CountAtLeast(ServerPool pool) => FindGroups(pool).Min(group => _getCount?.Invoke(group.Length) ?? 1);

    /// <summary>Returns the servers in a random order.</summary>
    internal async Task<Instance[]> ChooseAsync(ServerPool pool, Random random, CancellationToken cancellationToken)
    {
        var groups = FindGroups(pool);
        var group = groups[random.Next(groups.Count)];
        if (_getCount is null)
        {
            return [await pool.WaitForLeaderAsync(group, cancellationToken).ConfigureAwait(false)];
        }

        // Not Random.Shuffle, whose order for a seed may change with the version of .NET.
        return [.. group.OrderBy(_ => random.Next()).Take(_getCount(group.Length))];
    }

    /// <summary>Returns the names of chosen servers, and why they were chosen where their names do not say it.</summary>
    internal string Describe(IEnumerable<Instance> chosen) =>
        ServerPool.JoinNames(chosen.OrderBy(server => server.Name, StringComparer.Ordinal)) + (_getCount is null ? " (the leader)" : "");

    private static List<Instance[]> AsOneGroup(IReadOnlyList<Instance> servers) => servers.Count == 0 ? [] : [[.. servers]];

    private static List<Instance[]> FindRoles(IReadOnlyList<Instance> servers, int minSize) =>
        ServerPool.GroupByRole(servers).FindAll(role => role.Length >= minSize);

    private List<Instance[]> FindGroups(ServerPool pool) =>
        _findGroups([.. pool.Servers.Where(server => _role is null || server.Role == _role)]) is [_, ..] groups
            ? groups
            : throw new InvalidOperationException($"The target \"{this}\" needs {_requirement}. {pool.Describe()}.");
}
