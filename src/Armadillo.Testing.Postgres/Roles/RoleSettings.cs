using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Roles;

/// <summary>What <c>ALTER ROLE … SET</c> has stored for the tests' roles in all databases, which no test database isolates.</summary>
/// <param name="Items">For example <c>tester: work_mem=7MB</c>; null when the server did not respond.</param>
internal sealed record RoleSettings(List<string>? Items)
{
    private const string Query = """
        SELECT concat(rolname, ': ', item) FROM pg_db_role_setting JOIN pg_authid ON oid = setrole, unnest(setconfig) item
        WHERE setdatabase = 0 AND rolname IN ($1, $2)
        """;

    public static async Task<RoleSettings> ReadAsync(SuperuserClient client, CancellationToken cancellationToken)
    {
        var names = client.Access.Names;
        object[] roles = [names.User, names.ApplicationUser ?? names.User];
        try
        {
            return new(await client.QueryAsync(Query, roles, row => row.GetString(0), cancellationToken).ConfigureAwait(false));
        }
        catch (NpgsqlException)
        {
            // Whatever uses the server next reports that.
            return new RoleSettings(Items: null);
        }
    }

    /// <exception cref="InvalidOperationException">The server has other settings now.</exception>
    public async Task ThrowIfChangedAsync(SuperuserClient client)
    {
        if (Items is null || await ReadAsync(client, CancellationToken.None).ConfigureAwait(false) is not { Items: { } current })
        {
            return;
        }

        if (current.Except(Items).Concat(Items.Except(current)).FirstOrDefault() is { } item)
        {
            throw new InvalidOperationException($"This test or one beside it has changed a setting of the role {item.Split('=')[0]}, "
                + "which all tests share. Put [ExclusiveAccess] on its class, or use ALTER ROLE … IN DATABASE.");
        }
    }
}
