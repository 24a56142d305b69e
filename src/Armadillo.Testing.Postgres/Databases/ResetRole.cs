using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>
/// The role under which a connection logs in if it stays open during tests. Only a superuser may terminate a session that logged in as a
/// superuser, so such a session would make a test's <c>DROP DATABASE … WITH (FORCE)</c> fail. This role only becomes one after login.
/// </summary>
internal static class ResetRole
{
    public const string Name = "armadillo_reset";

    /// <summary>Returns the statement that creates the role unless it exists, and lets the tests' user terminate its sessions.</summary>
    /// <remarks>Membership in the role itself would let the tests' user become a superuser too.</remarks>
    public static string BuildCreateStatement(PostgresAccess access)
    {
        var user = PostgresAccess.Quote(access.Names.User);
        return "DO " + SqlText.Literal(
            $"""
            BEGIN
                IF to_regrole('{Name}') IS NULL AND to_regrole({SqlText.Literal(user)}) IS NOT NULL THEN
                    CREATE ROLE {Name} LOGIN {SqlText.PasswordClause(access.SuperuserPassword)}
                        IN ROLE {PostgresAccess.Quote(access.Names.Superuser)}, {user};
                    GRANT SET ON PARAMETER session_replication_role, log_min_messages TO {Name};
                    GRANT pg_signal_backend TO {user};
                END IF;
            END
            """);
    }

    /// <summary>Opens a connection with the rights and settings of <see cref="PostgresAccess.OpenForResetAsync"/>.</summary>
    /// <returns>Null if the server refuses it, for example because a test has changed the role or limited the connections.</returns>
    public static async Task<NpgsqlConnection?> TryOpenAsync(PostgresAccess access, string database, CancellationToken cancellationToken)
    {
        var builder = access.CreateResetBuilder(database);
        builder.Username = Name;

        // The server would log the end of each idle session as FATAL.
        builder.Options += " -c log_min_messages=panic";
        var connection = new NpgsqlConnection(builder.ConnectionString);
        try
        {
            await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
            await connection.ExecuteAsync([$"SET ROLE {PostgresAccess.Quote(access.Names.Superuser)}"], cancellationToken)
                .ConfigureAwait(false);
            return connection;
        }
        catch (PostgresException)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            return null;
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
