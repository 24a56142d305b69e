using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>Finds what the migrations have created outside the template, and a <see cref="TestDatabase"/> therefore lacks.</summary>
internal static class UncopiedObjects
{
    /// <summary>The migrations run after the template is created, and before its first copy is. OIDs ascend.</summary>
    private const string Query = """
        SELECT 'database ' || other.datname FROM pg_database other, pg_database template, pg_database main
        WHERE template.datname = $1 AND main.datname = $2 AND other.oid > template.oid AND other.oid < main.oid
            AND other.datname !~ '^test_[0-9]+$'
        UNION SELECT 'database ' || current_database() FROM pg_class c, pg_database template
        WHERE template.datname = $1 AND c.oid > template.oid AND relkind = 'r' AND relpersistence <> 't'
            AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e')
        UNION SELECT 'replication slot ' || slot_name FROM pg_replication_slots WHERE database = $2
        """;

    public static async Task NoteAsync(Instance server, CancellationToken cancellationToken)
    {
        // On an existing server, migrations cannot leave their database.
        if (server.Plan.Lease is not null)
        {
            return;
        }

        var client = new SuperuserClient(server, PostgresAccess.FromInstance(server));
        await using var closesClient = client.ConfigureAwait(false);
        var names = client.Access.Names;
        var objects = await client.QueryAsync(Query, [names.Template, names.MainDatabase], row => row.GetString(0), cancellationToken)
            .ConfigureAwait(false);
        if (objects.Count > 0)
        {
            server.NoteUncopiedData();
        }
    }
}
