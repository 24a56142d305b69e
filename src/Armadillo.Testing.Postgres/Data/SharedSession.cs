using System.Text.RegularExpressions;
using Armadillo.Testing.Postgres.Migrations;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>Runs a group of <see cref="SessionSharing"/> with one psql, because a new session takes longer than most scripts.</summary>
internal static partial class SharedSession
{
    private const string Mark = "armadillo: next script";

    /// <summary>A transaction without changes may still be open, and a file's timeout must not apply to the cleanup.</summary>
    private const string Reset = "ROLLBACK;\nRESET ALL;\nDISCARD ALL;\n";

    /// <summary>Returns the migration that has failed, with the reason; null after a success.</summary>
    public static async Task<(Migration Migration, MigrationException Error)?> RunAsync(
        List<Migration> migrations,
        ClientPrograms programs,
        PostgresDatabase database,
        Instance server,
        CancellationToken cancellationToken)
    {
        var directory = Directory.CreateDirectory(Path.Combine(server.Directories.Temporary, "migrations")).FullName;
        try
        {
            var steps = new List<string>();
            foreach (var (index, migration) in migrations.Index())
            {
                var script = migration.ReadScript();
                script.WriteCopy(Path.Combine(directory, GetName(index)));
                steps.Add($"\\warn {Mark}\n{script.GetCommands(GetName(index))}");
            }

            var file = Path.Combine(directory, "all-scripts.sql");
            await File.WriteAllTextAsync(file, string.Join(Reset, steps), cancellationToken).ConfigureAwait(false);
            var (exitCode, output) = await programs.RunAsync(
                "psql",
                (path, target) => [.. ScriptRun.Options, "-f", path, "-d", target],
                database,
                file,
                writesFile: false,
                cancellationToken,
                directory).ConfigureAwait(false);
            if (exitCode == 0)
            {
                return null;
            }

            var outputs = output.Split(Mark);
            var last = Math.Clamp(outputs.Length - 2, 0, migrations.Count - 1);
            var failed = migrations[last];
            return (failed, ScriptRun.Explain(failed, failed.ReadScript(), GetName(last), OwnLine().Replace(outputs[^1].Trim(), "")));
        }
        finally
        {
            // The values of placeholders may be secrets, and the directory of a failed start is kept.
            Directory.Delete(directory, recursive: true);
        }
    }

    private static string GetName(int index) => $"script-{index}.sql";

    [GeneratedRegex(@"^psql:.*all-scripts\.sql:\d+: ", RegexOptions.Multiline)]
    private static partial Regex OwnLine();
}
