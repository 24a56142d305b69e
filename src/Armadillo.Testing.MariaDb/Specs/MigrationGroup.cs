using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Scripts;
using Armadillo.Testing.MigrationFolders;

namespace Armadillo.Testing.MariaDb;

/// <summary>The migrations of one seed step: consecutive files, whose errors name them, or one other migration.</summary>
internal sealed class MigrationGroup(List<MariaDbMigration> migrations)
{
    /// <summary>Limits the scripts in memory, and the files that a timeout of the step may be about.</summary>
    private const int MaxFiles = 50;

    public string Name =>
        migrations is [var only] ? $"migration '{only.Name}'" : $"migrations '{migrations[0].Name}' to '{migrations[^1].Name}'";

    public static IEnumerable<MigrationGroup> Split(IEnumerable<MariaDbMigration> migrations)
    {
        List<List<MariaDbMigration>> groups = [];
        foreach (var migration in migrations)
        {
            if (migration.IsFile && groups is [.., [{ IsFile: true }, ..] and { Count: < MaxFiles } files])
            {
                files.Add(migration);
            }
            else
            {
                groups.Add([migration]);
            }
        }

        return groups.Select(group => new MigrationGroup(group));
    }

    public async Task RunAsync(ServerContext server, Func<MigrationReport> createReport, CancellationToken cancellationToken)
    {
        var mayShare = migrations.Count > 1 && SharedClient.IsPossible(server);
        var scripts = migrations.ConvertAll(migration => mayShare ? migration.FindShareableScript() : null);
        var results = new Queue<ClientResult>();
        foreach (var (index, migration) in migrations.Index())
        {
            if (results.Count == 0 && scripts.Skip(index).TakeWhile(script => script is not null).ToList() is [_, _, ..] next)
            {
                results = new(await SharedClient.RunAsync(server, next!, cancellationToken).ConfigureAwait(false));
            }

            try
            {
                if (results.TryDequeue(out var result))
                {
                    scripts[index]!.ThrowIfFailed(server, result, includes: []);
                }
                else
                {
                    await migration.RunAsync(server, cancellationToken).ConfigureAwait(false);
                }
            }
            catch (InvalidDataException e) when (createReport().DescribeFailure(migration.FolderMigration) is { Length: > 0 } folders)
            {
                throw new InvalidDataException(e.Message + folders, e);
            }
        }
    }
}
