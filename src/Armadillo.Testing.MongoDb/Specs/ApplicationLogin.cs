using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Specs;

/// <summary>Lets the <see cref="MongoDbSpec.ApplicationUser"/> log in as the connection strings say.</summary>
internal sealed class ApplicationLogin(string user, string database)
{
    /// <summary>Returns the advice on a failure that the user's roles have caused; null for any other.</summary>
    public static string? ExplainFailure(Instance server, string failure)
    {
        var isDenial = failure.Contains("not authorized on ", StringComparison.Ordinal)
            || failure.Contains("is not allowed to do action", StringComparison.Ordinal);
        return isDenial && server.Access.ContainsKey("owner")
            ? $"The ApplicationUser {server.Access["user"]} has only its roles. Arrange and check data through TestMongoDb.Owner or "
                + $"MongoDbServer.OwnerConnectionString, and let an application migrate with {{{server.Name}:ownerConnectionString}}."
            : null;
    }

    /// <summary>Runs after the migrations, and returns when all members know the user.</summary>
    public async Task CreateAsync(IReadOnlyList<IInstanceInfo> members, CancellationToken cancellationToken)
    {
        var member = (Instance)await ReplicaSet.FindPrimaryAsync(members, cancellationToken).ConfigureAwait(false);
        using var primary = await MongoConnection.OpenAsync(member, cancellationToken).ConfigureAwait(false);
        var query = new BsonDocument { { "usersInfo", new BsonDocument("forAllDBs", true) }, { "filter", new BsonDocument("user", user) } };
        var namesakes = (await RunAsync(MongoConnection.Admin, query).ConfigureAwait(false))["users"].AsBsonArray.ToList();
        var password = new BsonElement("pwd", member.Plan.DirectAccess["password"]);
        if (namesakes.Exists(namesake => namesake["db"] == database))
        {
            await RunAsync(database, new BsonDocument("updateUser", user).Add(password)).ConfigureAwait(false);
        }
        else if (namesakes is [var migrated])
        {
            // The connection strings were written before the migrations chose the user's database. A test that changed a leftover user
            // there would have no effect, and would not notice.
            await RunAsync(migrated["db"].AsString, new("dropUser", user)).ConfigureAwait(false);
            await CreateUserAsync(migrated["roles"]).ConfigureAwait(false);
        }
        else if (namesakes is [])
        {
            await CreateUserAsync(new BsonArray { "readWrite" }).ConfigureAwait(false);
        }
        else
        {
            throw new InvalidOperationException($"The migrations create a user {user} in each of the databases "
                + $"{string.Join(", ", namesakes.Select(namesake => namesake["db"]))}. Set Database in the spec to one of them.");
        }

        await ReplicaSet.WaitForReplicationAsync(primary, members.Count, cancellationToken).ConfigureAwait(false);
        var info = await RunAsync(database, new() { { "usersInfo", user }, { "showPrivileges", true } }).ConfigureAwait(false);
        ThrowIfLockedOut(info["users"][0]);

        Task<BsonDocument> RunAsync(string target, BsonDocument command) => primary.RunAsync(target, command, cancellationToken);

        Task CreateUserAsync(BsonValue roles) => RunAsync(database, new BsonDocument("createUser", user).Add(password).Add("roles", roles));
    }

    private void ThrowIfLockedOut(BsonValue info)
    {
        if (!info["inheritedPrivileges"].AsBsonArray.Any(privilege => CoversDatabase(privilege["resource"].AsBsonDocument)))
        {
            throw new InvalidOperationException($"The ApplicationUser {user} has no privilege in the database {database}; its roles are "
                + $"{info["roles"]}. Set Database in the spec to the one that the application uses.");
        }
    }

    private bool CoversDatabase(BsonDocument resource) =>
        resource.Contains("anyResource") || (resource.GetValue("db", null) is BsonString name && (name == "" || name == database));
}
