using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Authentication;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Topologies;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

public abstract partial class ArangoTopology
{
    /// <summary>
    /// Creates a user with a random password and the given rights in one database. Every coordinator knows the user when the call returns.
    /// A user that a test creates is removed after that test.
    /// </summary>
    /// <param name="access">The access to the database and its collections.</param>
    /// <param name="collections">The collections with another access. Default: none.</param>
    /// <param name="name">The name of the user. Default: a unique name.</param>
    /// <param name="database">Default: the running test's <see cref="TestDatabase"/>, or else the fixture's database.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    /// <returns>The database with the login of that user: in its connection string, its client and its methods.</returns>
    /// <exception cref="ArgumentException">The database or one of the collections does not exist.</exception>
    /// <exception cref="InvalidOperationException">The servers do not check rights, or are an agency.</exception>
    /// <exception cref="ArangoRequestException">The server refused, for example because the user exists.</exception>
    public async Task<TestDatabase> CreateUserAsync(
        ArangoAccess access,
        IReadOnlyDictionary<string, ArangoAccess>? collections = null,
        string? name = null,
        string? database = null,
        CancellationToken cancellationToken = default)
    {
        ThrowIfWithoutUsers();
        collections ??= new Dictionary<string, ArangoAccess>();
        database = DefaultDatabase.Resolve(database);
        await ThrowIfMissingAsync(database, collections, cancellationToken).ConfigureAwait(false);

        var login = new DatabaseLogin(database, name ?? $"user_{Guid.NewGuid():N}", TopologySecrets.CreatePassword(), IsRequired: true);
        var user = new JsonObject { ["user"] = login.User, ["passwd"] = login.Password, ["active"] = true };
        await DataRequests.ChangeAsync(this, HttpMethod.Post, "/_api/user", user, cancellationToken).ConfigureAwait(false);
        Topology.AddItemOfTest("user", login.User);

        // No reset follows a test that runs in parallel, so its users go with its database.
        var ofTest = DefaultDatabase.OfTest;
        if (ofTest is [var first, ..])
        {
            first.FurtherUsers.Add(login.User);
        }

        await TestUsers.GrantAsync(login.User, access, database, null, cancellationToken).ConfigureAwait(false);
        foreach (var (collection, level) in collections.Prepend(new("*", access)))
        {
            await TestUsers.GrantAsync(login.User, level, database, collection, cancellationToken).ConfigureAwait(false);
        }

        await TestUsers.ReloadAsync(cancellationToken).ConfigureAwait(false);
        var servers = GetServersByRole(Spec.EntryPointRole).Select(server => server.Instance);
        return _connection.CreateDatabase([.. servers], login, ofTest.FirstOrDefault(own => own.Name == database)?.Realm ?? "");
    }

    /// <summary>Returns a token (JWT) such as a user gets from a login, but with a lifetime of your choice.</summary>
    /// <param name="user">The name of the user, for example <see cref="TestDatabase.User"/>.</param>
    /// <param name="lifetime">The time until it expires, to the second. With zero or less, it has expired already.</param>
    /// <exception cref="InvalidOperationException">The servers do not check tokens, or are an agency.</exception>
    /// <exception cref="TestSkippedException">The secret of an existing deployment is unknown.</exception>
    public string CreateToken(string user, TimeSpan lifetime)
    {
        ArgumentException.ThrowIfNullOrEmpty(user);
        ThrowIfWithoutUsers();
        if (IsDeployment && Spec.JwtSecretFile is null)
        {
            throw new TestSkippedException($"a token for {Spec.Arangod} needs its secret. Set {nameof(ArangoSpec.JwtSecretFile)}");
        }

        // The servers read the real clock, even where a test has replaced the provider.
        return Spec.CreateSecrets().CreateUserToken(Topology.Workspace.Directory, user, TimeProvider.System.GetUtcNow(), lifetime);
    }

    private void ThrowIfWithoutUsers()
    {
        if (Spec.EntryPointRole == ArangoRole.Agent)
        {
            throw new InvalidOperationException("An agency has no users. Use a fixture of a single server or a cluster.");
        }

        if (!Spec.Authentication)
        {
            throw new InvalidOperationException(
                $"The servers check neither rights nor tokens. Set {nameof(ArangoSpec.Authentication)} = true in the spec.");
        }
    }

    /// <summary>A grant for a misspelled name would leave the user with other rights than the test assumes.</summary>
    private async Task ThrowIfMissingAsync(
        string database, IReadOnlyDictionary<string, ArangoAccess> collections, CancellationToken cancellationToken)
    {
        var path = $"{ApiRoute.Database(database)}/_api/database/current";
        if (await DataRequests.GetAsync(this, path, cancellationToken).ConfigureAwait(false) is null)
        {
            throw new ArgumentException($"No running server has a database '{database}'.", nameof(database));
        }

        var existing = await TestUsers.ListCollectionsAsync(database, cancellationToken).ConfigureAwait(false);
        if (collections.Keys.Except(existing).FirstOrDefault() is { } missing)
        {
            throw new ArgumentException(MissingCollection.Describe(missing, database, existing), nameof(collections));
        }
    }
}
