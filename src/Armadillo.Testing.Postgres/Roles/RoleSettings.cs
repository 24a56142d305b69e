using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Roles;

/// <summary>What <c>ALTER ROLE … SET</c> has stored for the tests' roles in all databases, which no test database isolates.</summary>
/// <param name="Items">For example <c>tester: work_mem=7MB</c>; null when the server did not respond.</param>
internal sealed partial record RoleSettings(List<string>? Items)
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

    /// <exception cref="InvalidOperationException">The server has other settings now, and this test may have changed them.</exception>
    public async Task ThrowIfChangedAsync(SuperuserClient client, Topology topology, TestDatabase database, string mainDatabase)
    {
        if (Items is null || await ReadAsync(client, CancellationToken.None).ConfigureAwait(false) is not { Items: { } current })
        {
            return;
        }

        if (current.Except(Items).Concat(Items.Except(current)).FirstOrDefault() is not { } item)
        {
            return;
        }

        // The test whose database ran the command fails by itself. Any test can reach the other two databases.
        var sources = topology.FindDatabasesOfCommands(ChangeOfRole().IsMatch);
        if (sources.Count == 0 || sources.Intersect([database.Name, mainDatabase, "postgres"]).Any())
        {
            throw new InvalidOperationException($"This test or one beside it has changed a setting of the role {item.Split('=')[0]}, "
                + "which all tests share. Put [ExclusiveAccess] on its class, or use ALTER ROLE … IN DATABASE.");
        }
    }

    [GeneratedRegex("""\bALTER\s+(ROLE|USER)\s+("[^"]+"|\w+)\s+(RE)?SET\b""", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ChangeOfRole();
}
