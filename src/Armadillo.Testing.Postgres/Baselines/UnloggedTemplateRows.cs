using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>The unlogged tables and sequences of the template, which the recovery after a crash or a slow reset empties.</summary>
/// <param name="client">The server. Nothing may copy the template during a call.</param>
/// <param name="directory">Where the rows are kept.</param>
internal sealed class UnloggedTemplateRows(SuperuserClient client, string directory)
{
    /// <summary>Each unlogged relation has such a file, which saves a connection in the usual case.</summary>
    private const string ExistenceQuery =
        "SELECT FROM pg_database, pg_ls_dir('base/' || oid, true, false) file WHERE datname = $1 AND file ~ '_init$' LIMIT 1";

    private const string RelationQuery = """
        SELECT format('%s.%I', relnamespace::regnamespace, relname), relkind = 'S' FROM pg_class
        WHERE relpersistence = 'u' AND relkind IN ('r', 'S') AND pg_relation_size(oid) > 0
        """;

    private readonly List<(string Name, string Path)> _tables = [];
    private readonly List<string> _sequenceStatements = [];

    public bool IsEmpty => _tables.Count == 0 && _sequenceStatements.Count == 0;

    private string Template => client.Access.Names.Template;

    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        if (await client.QueryAsync(ExistenceQuery, [Template], _ => true, cancellationToken).ConfigureAwait(false) is not [])
        {
            Directory.CreateDirectory(directory);
            await UseTemplateAsync(ExportAsync, cancellationToken).ConfigureAwait(false);
        }
    }

    public Task RestoreAsync(CancellationToken cancellationToken) => UseTemplateAsync(ImportAsync, cancellationToken);

    private async Task ExportAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var relations = await connection.QueryAsync(RelationQuery, row => (row.GetString(0), row.GetBoolean(1)), cancellationToken)
            .ConfigureAwait(false);
        foreach (var (name, isSequence) in relations)
        {
            if (isSequence)
            {
                var query = $"SELECT format('SELECT setval(%s::oid, %s, %L)', tableoid, last_value, is_called) FROM {name}";
                var statements = await connection.QueryAsync(query, row => row.GetString(0), cancellationToken).ConfigureAwait(false);
                _sequenceStatements.AddRange(statements);
                continue;
            }

            var path = Path.Combine(directory, $"unlogged-{_tables.Count}");
            await connection.ExportTableAsync(name, path, cancellationToken).ConfigureAwait(false);
            _tables.Add((name, path));
        }
    }

    private async Task ImportAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await connection.ExecuteAsync(_sequenceStatements, cancellationToken).ConfigureAwait(false);
        foreach (var (name, path) in _tables)
        {
            // A clean restart keeps the rows.
            if (await connection.QueryAsync($"SELECT FROM ONLY {name} LIMIT 1", _ => true, cancellationToken).ConfigureAwait(false) is [])
            {
                await connection.ImportTableAsync(name, path, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task UseTemplateAsync(Func<NpgsqlConnection, CancellationToken, Task> useAsync, CancellationToken cancellationToken)
    {
        await client.ExecuteAsync([$"ALTER DATABASE {Template} ALLOW_CONNECTIONS true"], cancellationToken).ConfigureAwait(false);
        try
        {
            var connection = await client.Access.OpenForResetAsync(Template, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            await useAsync(connection, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await client.ExecuteAsync([$"ALTER DATABASE {Template} ALLOW_CONNECTIONS false"], cancellationToken).ConfigureAwait(false);
        }
    }
}
