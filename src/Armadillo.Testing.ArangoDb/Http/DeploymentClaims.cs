using System.Collections.Concurrent;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>The databases and users that a topology has created on an existing deployment. Only these are changed and removed.</summary>
/// <param name="mainDatabase">The database that takes the place of <c>_system</c>.</param>
internal sealed class DeploymentClaims(string mainDatabase)
{
    /// <summary>The kinds are named after their routes below <c>/_api</c>.</summary>
    public const string Database = "database";
    public const string User = "user";

    private readonly ConcurrentDictionary<(string Kind, string Name), bool> _claims = [];

    public string MainDatabase => mainDatabase;

    /// <summary>The users whose password or permissions have been changed, or who have been removed.</summary>
    public ConcurrentDictionary<string, bool> ChangedUsers { get; } = [];

    public bool Contains(string kind, string name) => _claims.ContainsKey((kind, name));

    public List<string> List(string kind) => [.. _claims.Keys.Where(claim => claim.Kind == kind).Select(claim => claim.Name)];

    public void Add(string kind, string name) => _claims[(kind, name)] = true;

    public void Remove(string kind, string name) => _claims.TryRemove((kind, name), out _);
}
