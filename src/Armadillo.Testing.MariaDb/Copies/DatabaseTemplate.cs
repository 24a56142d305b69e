using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Copies;

/// <summary>
/// The dump of the migrated database, from which test databases are created. It is a file, so that no test can change it and a server
/// that is kept warm still has it. Its text is handled as Latin-1, which keeps every byte.
/// </summary>
/// <param name="server">The server.</param>
/// <param name="path">The file. Default: the one with the result of the migrations.</param>
internal sealed partial class DatabaseTemplate(ServerContext server, string? path = null)
{
    /// <summary>Stands for the name of the copy.</summary>
    private const string Placeholder = "armadillo_copy_5f0c9a7e41d3b862";

    private readonly ClientPrograms _clients = new(server);

    private string FilePath => path ?? Path.Combine(server.Instance.Directories.Root, "template.sql");

    /// <summary>Dumps the migrated database.</summary>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        var stored = await session.GetStoredNameAsync(server.Database, cancellationToken).ConfigureAwait(false);
        var names = await session.QueryAsync(
            $"""
            SELECT table_name FROM information_schema.tables WHERE table_schema = {SqlText.Literal(stored)};
            SELECT trigger_name FROM information_schema.triggers WHERE event_object_schema = {SqlText.Literal(stored)};
            SELECT routine_name FROM information_schema.routines WHERE routine_schema = {SqlText.Literal(stored)};
            SELECT event_name FROM information_schema.events WHERE event_schema = {SqlText.Literal(stored)}
            """,
            cancellationToken).ConfigureAwait(false);
        var objects = names.Select(row => AsBytes(row[0])).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var references = new[] { stored, server.Database }.Distinct()
            .Select(name => new DatabaseReferences(AsBytes(name), objects)).ToList();
        var database = await session.QueryAsync($"SHOW CREATE DATABASE {SqlText.Quote(stored)}", cancellationToken).ConfigureAwait(false);

        // The accounts of an existing server must not get privileges from the kit.
        var grants = server.IsExisting ? [] : await DatabaseGrants.ReadAsync(session, stored, cancellationToken).ConfigureAwait(false);

        // Rows are dumped apart from definitions, so that no name is replaced in them. Triggers come last, so that they do not fire.
        using var script = File.Create(FilePath);
        Write(script, $"SET sql_mode = '';\n{Redirect(AsBytes(database[0][1]))};\nUSE `{Placeholder}`;\n");
        if (objects.Count > 0)
        {
            var schema = await DumpDefinitionsAsync(["--skip-triggers", "--routines"], cancellationToken).ConfigureAwait(false);
            Write(script, Redirect(schema));
            await DumpRowsAsync(session, stored, script, cancellationToken).ConfigureAwait(false);
            var triggers = await DumpDefinitionsAsync(["--no-create-info", "--events"], cancellationToken).ConfigureAwait(false);
            Write(script, FinalSemicolon().Replace(Redirect(triggers), " "));
        }

        Write(script, string.Concat(grants.Select(grant => Redirect(AsBytes($"{grant};\n")))));

        string Redirect(string definitions) => references.Aggregate(definitions, (text, name) => name.Redirect(text, Placeholder));
    }

    /// <summary>Creates the database that was dumped, which must not exist.</summary>
    public Task RestoreAsync(CancellationToken cancellationToken) => CopyAsync(server.Database, cancellationToken);

    /// <summary>Creates a copy.</summary>
    /// <param name="name">Name of the new database.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task CopyAsync(string name, CancellationToken cancellationToken)
    {
        var command = new ClientCommand(server.Product.Client, ["--batch", "--binary-mode", "--comments"])
        {
            WriteInput = input => WriteCopy(name, input),
        };
        await _clients.RunOrThrowAsync(command, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>MySQL keeps the semicolon after a trigger or event that was sent in a batch, and cannot load its dump with it.</summary>
    [GeneratedRegex(@";\s*(?=\*/ ?;;\n(DELIMITER ;\n|/\*!50003 SET ))", RegexOptions.ExplicitCapture)]
    private static partial Regex FinalSemicolon();

    private static string AsBytes(string text) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));

    private static void Write(Stream script, string text) => script.Write(Encoding.Latin1.GetBytes(text));

    /// <summary>Streams the file, with a name in place of the placeholder.</summary>
    private void WriteCopy(string name, Stream target)
    {
        var placeholder = Encoding.ASCII.GetBytes($"`{Placeholder}`");
        var buffer = new byte[64 * 1024];
        var pending = 0;
        using var file = File.OpenRead(FilePath);
        while (file.Read(buffer.AsSpan(pending)) is > 0 and var count)
        {
            var rest = buffer.AsSpan(0, pending + count);
            while (rest.IndexOf(placeholder) is >= 0 and var index)
            {
                target.Write(rest[..index]);
                target.Write(Encoding.UTF8.GetBytes(SqlText.Quote(name)));
                rest = rest[(index + placeholder.Length)..];
            }

            // The end may be the beginning of a placeholder.
            pending = Math.Min(rest.Length, placeholder.Length - 1);
            target.Write(rest[..^pending]);
            rest[^pending..].CopyTo(buffer);
        }

        target.Write(buffer.AsSpan(0, pending));
    }

    private async Task DumpRowsAsync(SqlSession session, string database, Stream script, CancellationToken cancellationToken)
    {
        var tables = (await TableCatalog.ReadAsync(session, cancellationToken).ConfigureAwait(false))
            .FindAll(table => table.Name.Database == database && !table.IsSequence && table.Engine is not ("MRG_MyISAM" or "MRG_MYISAM"));

        // mariadb-dump rounds a FLOAT to six digits, and writes statements for large values that exceed max_allowed_packet.
        var undumpable = new List<Table>();
        foreach (var table in tables.Where(table => !table.IsVersioned))
        {
            if (table.Columns.Any(column => column.Type == "float")
                || await TableRows.HasLargeValueAsync(session, table, cancellationToken).ConfigureAwait(false))
            {
                undumpable.Add(table);
            }
        }

        foreach (var group in tables.Except(undumpable).GroupBy(table => table.HasTransactionHistory))
        {
            string[] history = !group.Key && group.Any(table => table.IsVersioned) ? ["--dump-history"] : [];
            string[] options = ["--no-create-info", "--skip-triggers", "--hex-blob", "--complete-insert", .. history];
            var command = CreateDump(options, group.Select(table => table.Name.Name)) with { Output = script };
            await _clients.RunOrThrowAsync(command, cancellationToken).ConfigureAwait(false);
        }

        Write(script, "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+00:00', foreign_key_checks = 0;\n");
        foreach (var table in undumpable)
        {
            var rows = TableRows.StreamAsync(session, table, withValues: true, clause: "", cancellationToken);
            await foreach (var batch in TableRows.BatchAsync(rows).ConfigureAwait(false))
            {
                foreach (var insert in TableRows.GetInserts(table, SqlText.Quote(table.Name.Name), batch))
                {
                    Write(script, AsBytes($"{insert};\n"));
                }
            }
        }

        Write(script, "COMMIT;\n");
    }

    private async Task<string> DumpDefinitionsAsync(string[] options, CancellationToken cancellationToken) => Encoding.Latin1.GetString(
        await _clients.RunOrThrowAsync(CreateDump(["--no-data", .. options], []), cancellationToken).ConfigureAwait(false));

    private ClientCommand CreateDump(string[] options, IEnumerable<string> tables)
    {
        string[] arguments =
        [
            "--skip-comments", "--skip-lock-tables", "--skip-add-locks", "--skip-disable-keys", .. options,
            "--", server.Database, .. tables,
        ];
        return new ClientCommand(server.Product.Dump, arguments);
    }
}
