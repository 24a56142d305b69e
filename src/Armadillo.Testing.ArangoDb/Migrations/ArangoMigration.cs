using Armadillo.Testing.ArangoDb.Migrations;

namespace Armadillo.Testing.ArangoDb;

/// <summary>
/// A step that creates collections and documents. Migrations run in the fixture's database at the start, and again in each
/// <see cref="TestDatabase"/>.
/// </summary>
/// <example>
/// <code>
/// public sealed class Library() : ClusterFixture(ArangoMigration.FromDirectory("data"));
///
/// public sealed class LoanTests(TestDatabase database) : IClassFixture&lt;Library&gt;
/// </code>
/// </example>
public sealed class ArangoMigration
{
    private string? _directory;
    private string? _file;
    private string? _aql;
    private Func<TestDatabase, CancellationToken, Task>? _code;

    private ArangoMigration(string name) => Name = name;

    /// <summary>The name that messages use.</summary>
    public string Name { get; }

    /// <summary>Loads the files of a directory: your own, or those that <c>arangodump</c> has written.</summary>
    /// <remarks>
    /// <list type="table">
    /// <listheader><term>File</term> <description>Content</description></listheader>
    /// <item><term><c>books.json</c>, <c>books.jsonl</c></term> <description>documents, as an array or as JSON Lines</description></item>
    /// <item><term><c>books.structure.json</c></term> <description>the collection's properties and its <c>indexes</c></description></item>
    /// <item>
    /// <term><c>NAME.graph.json</c>, <c>NAME.view.json</c>, <c>NAME.analyzer.json</c></term>
    /// <description>a definition, as the HTTP API takes it</description>
    /// </item>
    /// <item><term><c>NAME.aql</c></term> <description>queries, separated by semicolons</description></item>
    /// </list>
    /// <para>
    /// Collections, graphs and indexes are created first. Then come the documents, the files whose names begin with a number in the order
    /// of the numbers, the other AQL files, and the views. JSON files can be compressed with gzip. Any other file fails the start,
    /// except documentation and hidden files. So does a subdirectory without a migration of its own.
    /// </para>
    /// <list type="bullet">
    /// <item><description>Documents can also be in a <c>.ndjson</c> file, and an empty file creates an empty collection. Documents come
    /// before the queries of the same number. Files such as <c>02-fix.down.aql</c> and <c>U2__fix.aql</c> never run.</description></item>
    /// <item><description>Without a <c>type</c>, a collection holds edges if a graph says so, or if its first document has <c>_from</c> and
    /// <c>_to</c>.</description></item>
    /// <item><description>Keys are kept even with custom <c>shardKeys</c> or without <c>allowUserKeys</c>. If that would bypass a schema or
    /// computed values, the start fails. On a cluster, avoid numbers as keys, because a generated key can collide with
    /// them.</description></item>
    /// <item><description>JSON files are streamed. One document may have up to 64 MiB.</description></item>
    /// <item><description>A dump must be that of one database, from version 3.12 or earlier. Its users are not loaded, and a replication
    /// factor is lowered to the number of database servers. For graphs and analyzers, write it with <c>--include-system-collections</c>.
    /// Encrypted dumps, dumps in VelocyPack and SmartGraphs are refused.</description></item>
    /// <item><description>On the emulator, views, analyzers and inverted indexes are stored but not used, and a vector index is left out
    /// with a warning. Computed values and an invalid view, analyzer or inverted index fail the start.</description></item>
    /// </list>
    /// </remarks>
    /// <param name="path">The directory. A relative path starts at the directory of the test assembly.</param>
    public static ArangoMigration FromDirectory(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return new ArangoMigration(path) { _directory = Path.GetFullPath(path, AppContext.BaseDirectory) };
    }

    /// <summary>Loads one file of a kind that <see cref="FromDirectory"/> knows.</summary>
    /// <param name="path">The file. A relative path starts at the directory of the test assembly.</param>
    public static ArangoMigration FromFile(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return new ArangoMigration(path) { _file = Path.GetFullPath(path, AppContext.BaseDirectory) };
    }

    /// <summary>Runs AQL queries, separated by semicolons. An earlier migration must have created their collections.</summary>
    public static ArangoMigration FromAql(string aql)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(aql);
        return new ArangoMigration("AQL") { _aql = aql };
    }

    /// <summary>Runs code, for example the migrations of your application with its driver.</summary>
    /// <param name="name">The name that messages use.</param>
    /// <param name="migrateAsync">
    /// The code. It runs once for each database, also for several at the same time, so it must change only the one that it receives.
    /// </param>
    public static ArangoMigration FromCode(string name, Func<TestDatabase, CancellationToken, Task> migrateAsync)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(migrateAsync);
        return new ArangoMigration(name) { _code = migrateAsync };
    }

    /// <inheritdoc/>
    public override string ToString() => Name;

    /// <summary>Returns why the files cannot be loaded, as far as that shows without a server; null when nothing is wrong.</summary>
    internal string? FindProblem(IReadOnlyList<ArangoMigration> all)
    {
        try
        {
            _ = ReadPlan(all);
            return null;
        }
        catch (MigrationException e)
        {
            return e.Message;
        }
    }

    /// <exception cref="MigrationException">The migration has failed.</exception>
    internal async Task RunAsync(MigrationTarget target, IReadOnlyList<ArangoMigration> all, CancellationToken cancellationToken)
    {
        if (ReadPlan(all) is { } plan)
        {
            await new FilePlanRun(plan, target).RunAsync(cancellationToken).ConfigureAwait(false);
        }
        else if (_aql is not null)
        {
            await AqlScript.RunAsync(_aql, "The AQL of a migration", target, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            await RunCodeAsync(target, cancellationToken).ConfigureAwait(false);
        }
    }

    private bool IsWithin(string directory) => (_directory ?? _file) is { } path
        && (path + Path.DirectorySeparatorChar).StartsWith(directory + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    private FilePlan? ReadPlan(IReadOnlyList<ArangoMigration> all)
    {
        if (_directory is not null)
        {
            return FilePlan.ReadDirectory(_directory, Name, subdirectory => all.Any(other => other.IsWithin(subdirectory)));
        }

        return _file is null ? null : FilePlan.ReadFile(_file, Name);
    }

    private async Task RunCodeAsync(MigrationTarget target, CancellationToken cancellationToken)
    {
        target.MayHaveSearchIndexes = true;
        try
        {
            await Task.Run(() => _code!(target.Database, cancellationToken), cancellationToken).WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new MigrationException($"The migration '{Name}' failed: {e.Message}", e);
        }
    }
}
