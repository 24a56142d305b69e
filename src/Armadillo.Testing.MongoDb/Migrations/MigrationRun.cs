using Armadillo.Testing.MongoDb.Protocol;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>Runs the migrations of a spec on a server that has just started.</summary>
/// <param name="migrations">The migrations, in order.</param>
/// <param name="database">The main database.</param>
/// <param name="executable">The server's executable as the spec gives it.</param>
internal sealed class MigrationRun(IReadOnlyList<MongoMigration> migrations, string database, string? executable)
{
    private const int BytesPerSecond = 1_000_000;
    private const int UsualCompression = 10;
    private const int SecondsPerTool = 15;

    /// <summary>Returns why files cannot be loaded, as far as that shows without a server.</summary>
    public IEnumerable<string> FindProblems() => migrations.Select(FindProblem).OfType<string>();

    /// <summary>Returns the time that the files add to the limit for the start.</summary>
    public TimeSpan GetAllowedTime() => TimeSpan.FromSeconds(migrations.SelectMany(ListFiles).Sum(GetAllowedSeconds));

    public async Task RunAsync(IReadOnlyList<IInstanceInfo> members, CancellationToken cancellationToken)
    {
        var member = (Instance)await ReplicaSet.FindPrimaryAsync(members, cancellationToken).ConfigureAwait(false);
        using var primary = await MongoConnection.OpenAsync(member, cancellationToken).ConfigureAwait(false);
        using var tools = new ServerTools(member, executable);
        var loader = new FileLoader(member, primary, tools);
        foreach (var migration in migrations)
        {
            await (migration.Code is null
                ? loader.LoadAsync(ListFiles(migration), cancellationToken)
                : RunCodeAsync(migration, member, cancellationToken)).ConfigureAwait(false);
        }

        await ReplicaSet.WaitForReplicationAsync(primary, members.Count, cancellationToken).ConfigureAwait(false);
        var filled = (await primary.ListDatabasesAsync(cancellationToken).ConfigureAwait(false)).Order(StringComparer.Ordinal).ToList();
        if (!filled.Contains(database) && filled.Find(name => !DumpedDatabases.IsOfServer(name)) is { } other)
        {
            throw new MigrationException($"The migrations have filled the database {other}, but the tests use {database}, which is empty. "
                + $"Set Database = \"{other}\" in the spec.");
        }
    }

    private static long GetAllowedSeconds(MigrationFile file)
    {
        if (file.Kind == FileKind.ServerState)
        {
            return 0;
        }

        var bytes = new FileInfo(file.FullPath).Length * (file.IsCompressed ? UsualCompression : 1);
        return (bytes / BytesPerSecond) + (file.Kind is FileKind.Archive or FileKind.Script ? SecondsPerTool : 0);
    }

    private static async Task RunCodeAsync(MongoMigration migration, Instance member, CancellationToken cancellationToken)
    {
        try
        {
            await migration.Code!(MongoUrl.GetOwnerUrl(member.Plan.DirectAccess), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not TestSkippedException && !cancellationToken.IsCancellationRequested)
        {
            throw new MigrationException($"The migration '{migration.Name}' failed: {e.Message}", e);
        }
    }

    private List<MigrationFile> ListFiles(MongoMigration migration) => migration.ListFiles(migrations, database);

    private string? FindProblem(MongoMigration migration)
    {
        try
        {
            _ = ListFiles(migration);
            return null;
        }
        catch (MigrationException e)
        {
            return e.Message;
        }
    }
}
