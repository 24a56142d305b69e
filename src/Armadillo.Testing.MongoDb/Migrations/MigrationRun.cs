using Armadillo.Testing.Kits;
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

    private IEnumerable<MigrationFile> Files => migrations.SelectMany(ListFiles);

    /// <summary>Returns why files cannot be loaded, as far as that shows without a server.</summary>
    public IEnumerable<string> FindProblems() =>
        migrations.Select(migration => FindProblem(() => ListFiles(migration))).Append(FindProblem(MapDatabases))
            .OfType<string>().Distinct();

    /// <summary>Returns what the result depends on. A script may read any file of its directory.</summary>
    public IReadOnlyList<string> FindInputFiles() => FindProblems().Any()
        ? []
        : [.. Files.Select(file => file.Kind == FileKind.Script ? Path.GetDirectoryName(file.FullPath)! : file.FullPath).Distinct()];

    /// <summary>Returns the time that the files add to the limit for the start.</summary>
    public TimeSpan GetAllowedTime() => TimeSpan.FromSeconds(Files.Sum(GetAllowedSeconds));

    public async Task RunAsync(IReadOnlyList<IInstanceInfo> members, CancellationToken cancellationToken)
    {
        var member = (Instance)await ReplicaSet.FindPrimaryAsync(members, cancellationToken).ConfigureAwait(false);
        using var primary = await MongoConnection.OpenAsync(member, cancellationToken).ConfigureAwait(false);
        using var tools = new ServerTools(member, executable);
        var dumped = MapDatabases();
        var loader = new FileLoader(member, primary, tools, dumped);
        foreach (var migration in migrations)
        {
            await (migration.Code is null
                ? loader.LoadAsync(ListFiles(migration), cancellationToken)
                : RunCodeAsync(migration, member, cancellationToken)).ConfigureAwait(false);
        }

        await ReplicaSet.WaitForReplicationAsync(primary, members.Count, cancellationToken).ConfigureAwait(false);
        var filled = (await primary.ListDatabasesAsync(cancellationToken).ConfigureAwait(false)).Order(StringComparer.Ordinal).ToList();
        if (dumped.Renamed is { } original && filled.Contains(original))
        {
            throw new MigrationException($"The dump of {original} was loaded into the main database {database}, but another migration has "
                + $"written to {original}. Set Database = \"{original}\" in the spec.");
        }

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

    private static IEnumerable<string> ListSources(MigrationFile file) => file switch
    {
        { Kind: FileKind.Archive } => Archive.ListCollections(file).Select(name => name.Database),
        { Source: { } source } => [source],
        _ => [],
    };

    private static string? FindProblem(Func<object> read)
    {
        try
        {
            _ = read();
            return null;
        }
        catch (MigrationException e)
        {
            return e.Message;
        }
    }

    private List<MigrationFile> ListFiles(MongoMigration migration) => migration.ListFiles(migrations);

    private DumpedDatabases MapDatabases() => new(Files.SelectMany(ListSources), database);
}
