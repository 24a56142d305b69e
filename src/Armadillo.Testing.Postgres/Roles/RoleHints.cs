using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Roles;

/// <summary>Explains the errors that the choice of the tests' user causes.</summary>
internal static class RoleHints
{
    public static bool SaysThatRoleExists(string error, string role) =>
        error.Contains($"role \"{role}\" already exists", StringComparison.Ordinal);

    /// <summary>Returns what to append to the error of a migration; empty if the error is about something else.</summary>
    public static string ExplainMigration(string error, PostgresNames names) => SaysThatRoleExists(error, names.User)
        ? $"\nThe library creates the spec's User to run the migrations. If the application connects as {names.User}, set "
            + "ApplicationUser to that name instead. If the role owns the tables, leave out User, or remove the CREATE ROLE."
        : "";

    /// <summary>Returns the advice on a failure with an <c>ApplicationUser</c>; null if there is none.</summary>
    public static string? ExplainFailure(string failure, string applicationUser, string serverName)
    {
        if (SaysThatRoleExists(failure, applicationUser))
        {
            return $"The ApplicationUser {applicationUser} exists before the application starts. Create the role only if it is missing, "
                + "or run these migrations as the spec's Migrations.";
        }

        string[] denials = ["permission denied for ", "permission denied to ", "must be owner of ", "violates row-level security policy"];
        if (!Array.Exists(denials, denial => failure.Contains(denial, StringComparison.Ordinal)))
        {
            return null;
        }

        return $"The ApplicationUser {applicationUser} has only what the migrations grant it. Arrange and check data through "
            + $"TestDatabase.Owner, and let an application migrate with {{{serverName}:ownerConnectionString}}.";
    }
}
