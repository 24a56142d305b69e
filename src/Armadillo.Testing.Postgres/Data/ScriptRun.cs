using System.Text.RegularExpressions;
using Armadillo.Testing.Postgres.Migrations;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>Runs an SQL migration. It uses psql, because SQL files such as dumps may contain its own commands.</summary>
internal static partial class ScriptRun
{
    private const string DumpHint = " If this file is a dump, write it with: pg_dump --no-owner --no-privileges --no-comments";

    private const string SupabaseHint = " Supabase provides this, and a plain PostgreSQL does not. For migrations from a Supabase project, "
        + "create its roles and schemas in an earlier migration, such as SqlMigration.FromSql(\"CREATE ROLE anon; CREATE SCHEMA auth\").";

    private const string HistoryHint =
        " The migration tool creates this table for its history, but the tool itself does not run here. Create it in an earlier migration.";

    public static IReadOnlyList<string> Options { get; } = ["-X", "-q", "-v", "ON_ERROR_STOP=1"];

    /// <exception cref="MigrationException">The script has failed, or has left a transaction open.</exception>
    public static async Task RunAsync(
        Migration migration, ClientPrograms programs, PostgresDatabase database, Instance server, CancellationToken cancellationToken)
    {
        var script = migration.ReadScript();
        if (TransactionNeeds.ReconnectsInTransaction(script.Text))
        {
            throw new MigrationException(
                $"Migration '{migration}' leaves a transaction open at \\connect, so its changes would be rolled back. COMMIT before it.");
        }

        var isCopy = migration.FilePath is null || !script.IsOriginal;
        var file = isCopy ? Path.Combine(server.Directories.Temporary, "migration.sql") : migration.FilePath!;
        try
        {
            if (isCopy)
            {
                script.WriteCopy(file);
            }

            // Scripts name files beside them, as in a container.
            var (exitCode, output) = await programs.RunAsync(
                "psql",
                (path, target) => [.. Options, .. script.GetArguments(path), "-d", target],
                database,
                file,
                writesFile: false,
                cancellationToken,
                workingDirectory: Path.GetDirectoryName(migration.FilePath) ?? AppContext.BaseDirectory).ConfigureAwait(false);
            if (exitCode != 0 || output.Contains(PsqlScript.OpenTransactionMark, StringComparison.Ordinal))
            {
                throw Explain(migration, script, file, output);
            }
        }
        finally
        {
            // The values of placeholders may be secrets, and the directory of a failed start is kept.
            if (isCopy)
            {
                File.Delete(file);
            }
        }
    }

    /// <summary>Creates the exception for a script that has failed.</summary>
    /// <param name="migration">The migration.</param>
    /// <param name="script">Its script.</param>
    /// <param name="file">The file from which psql has read the script.</param>
    /// <param name="output">What psql has printed.</param>
    public static MigrationException Explain(Migration migration, PsqlScript script, string file, string output)
    {
        if (output.Contains(PsqlScript.OpenTransactionMark, StringComparison.Ordinal))
        {
            return new MigrationException(
                $"Migration '{migration}' leaves a transaction open, so its changes would be rolled back. End it with COMMIT.");
        }

        var place = migration.FilePath is not null && script.IsOriginal ? $"{migration.FilePath}:" : "line ";
        var cause = FindCause(output.Replace($"psql:{file}:", place, StringComparison.Ordinal));
        var hint = script.HasOneTransaction && TransactionError().IsMatch(cause)
            ? $" The file ran in a transaction. {migration.FolderMigration?.DescribeRunWithoutTransaction()}"
            : FindHint(cause);
        return new MigrationException($"Migration '{migration}' failed: {cause}{hint}{NamedDatabases.FindHint(cause)}");
    }

    /// <summary>Skips the notices before the error.</summary>
    private static string FindCause(string output)
    {
        var lines = output.Split('\n');
        var errorIndex = Array.FindIndex(lines, ErrorLine().IsMatch);
        return string.Join('\n', lines.Skip(Math.Max(0, errorIndex))).Replace("psql:", "", StringComparison.Ordinal);
    }

    private static string FindHint(string cause)
    {
        if (SupabaseError().IsMatch(cause))
        {
            return SupabaseHint;
        }

        if (HistoryError().IsMatch(cause))
        {
            return HistoryHint;
        }

        return OwnerError().IsMatch(cause) ? DumpHint : "";
    }

    [GeneratedRegex("(ERROR|FATAL): ", RegexOptions.ExplicitCapture)]
    private static partial Regex ErrorLine();

    [GeneratedRegex("role \"[^\"]+\" does not exist|must be (member of|able to SET ROLE|owner of extension)")]
    private static partial Regex OwnerError();

    [GeneratedRegex(
        """(role "(anon|authenticated|service_role|authenticator|supabase_\w+)"|schema "(auth|extensions|storage)") does not exist""",
        RegexOptions.ExplicitCapture)]
    private static partial Regex SupabaseError();

    [GeneratedRegex(
        """(_prisma_migrations|flyway_schema_history|schema_migrations|goose_db_version|_sqlx_migrations)" does not exist""",
        RegexOptions.ExplicitCapture)]
    private static partial Regex HistoryError();

    [GeneratedRegex(
        "cannot (run|be executed) (inside|within) a transaction block|invalid transaction termination|pending trigger events"
        + "|unsafe use of new value|(SET TRANSACTION .*)?before any query|out of shared memory|read-only transaction",
        RegexOptions.ExplicitCapture)]
    private static partial Regex TransactionError();
}
