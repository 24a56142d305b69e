using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>The databases of a server at one moment, with their tables, sequences, views, routines and triggers.</summary>
/// <param name="dropStatements">The statement that drops each.</param>
internal sealed class SchemaObjects(List<string> dropStatements)
{
    private readonly List<string> _dropStatements = dropStatements;

    /// <param name="session">A connection of the kit.</param>
    /// <param name="onlyDatabases">Whether the contents of the databases are left out.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static async Task<SchemaObjects> ReadAsync(SqlSession session, bool onlyDatabases, CancellationToken cancellationToken)
    {
        var statements = new List<string>();
        if (!onlyDatabases)
        {
            var objects = await session.QueryAsync(
                $"""
                SELECT 'TRIGGER', trigger_schema, trigger_name FROM information_schema.triggers
                    WHERE {session.Covers("event_object_schema")};
                SELECT routine_type, routine_schema, routine_name FROM information_schema.routines WHERE {session.Covers("routine_schema")};
                SELECT if(table_type = 'VIEW', 'VIEW', 'TABLE'), table_schema, table_name FROM information_schema.tables
                    WHERE {session.Covers("table_schema")} AND table_type <> 'TEMPORARY'
                """,
                cancellationToken).ConfigureAwait(false);
            statements.AddRange(objects.Select(row => $"DROP {row[0]} IF EXISTS {new TableName(row[1], row[2]).Quoted}"));
        }

        var query = $"SELECT schema_name FROM information_schema.schemata WHERE {session.Covers("schema_name")}";
        var databases = await session.QueryAsync(query, cancellationToken).ConfigureAwait(false);
        return new SchemaObjects([.. statements, .. databases.Select(row => $"DROP DATABASE IF EXISTS {SqlText.Quote(row[0])}")]);
    }

    /// <summary>Returns the statements that drop the objects which did not exist at an earlier moment.</summary>
    public List<string> FindDropStatements(SchemaObjects earlier) => [.. _dropStatements.Except(earlier._dropStatements)];
}
