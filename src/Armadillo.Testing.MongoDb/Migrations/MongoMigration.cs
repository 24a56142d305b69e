using Armadillo.Testing.MongoDb.Migrations;

namespace Armadillo.Testing.MongoDb;

/// <summary>
/// A step that creates collections, indexes, documents or users. Migrations run as <c>root</c> when a server starts, and every test begins
/// with their result.
/// </summary>
/// <example>
/// <code>
/// public sealed class Shop() : MongoDbFixture(MongoMigration.FromDirectory("seed"));
///
/// public sealed class OrderTests(TestMongoDb database) : IClassFixture&lt;Shop&gt;
/// </code>
/// </example>
public sealed class MongoMigration
{
    private static readonly Guid _thisRun = Guid.NewGuid();

    private string? _directory;
    private string? _file;
    private string? _collection;

    private MongoMigration(string name) => Name = name;

    /// <summary>The name that messages use.</summary>
    public string Name { get; }

    internal Func<string, CancellationToken, Task>? Code { get; private init; }

    /// <summary>Keeps a later run from reusing the servers, because nothing shows whether code would give the same result.</summary>
    internal Guid RunOfCode { get; private init; }

    /// <summary>Loads the files of a directory: your own, or those that <c>mongodump</c> has written.</summary>
    /// <remarks>
    /// <list type="table">
    /// <listheader><term>File</term> <description>Content</description></listheader>
    /// <item><term><c>books.json</c>, <c>books.jsonl</c></term> <description>Extended JSON, as an array or lines</description></item>
    /// <item><term><c>books.bson</c></term> <description>documents from <c>mongodump</c></description></item>
    /// <item><term><c>books.metadata.json</c></term> <description>the <c>options</c> and <c>indexes</c></description></item>
    /// <item><term>an archive, with any extension</term> <description>restored with <c>mongorestore</c></description></item>
    /// <item><term><c>NAME.js</c></term> <description>a script for <c>mongosh</c></description></item>
    /// </list>
    /// <para>
    /// Dumps, options and indexes come first. Then come the JSON files, the files whose names begin with a number in the order of the
    /// numbers, and the other scripts. All but scripts can be compressed with gzip. Any other file fails the start, except documentation
    /// and hidden files. So does a subdirectory without a migration of its own.
    /// </para>
    /// <para>
    /// If all dumps together have one database, it is loaded into <see cref="MongoDbSpec.Database"/>. Several keep their names. The users
    /// and roles of a dump are not restored.
    /// </para>
    /// <list type="bullet">
    /// <item><description>JSON is read as by <c>mongoimport</c>, also from <c>.ndjson</c> files and with <c>ObjectId(…)</c> and
    /// <c>ISODate(…)</c>. An empty file creates an empty collection, and large files are streamed.</description></item>
    /// <item><description>The directory can be the one that <c>mongodump</c> writes, or that of one database within it. The oplog is not
    /// restored.</description></item>
    /// <item><description><c>mongorestore</c> and <c>mongosh</c> come from the server's image, or else from beside its <c>Executable</c> or
    /// from PATH.</description></item>
    /// <item><description>A script that drops or creates the collection of a JSON file needs a lower number than that
    /// file.</description></item>
    /// <item><description>A bad file fails the start with its name and the position of the document. So does a duplicate key, or a JSON
    /// document that a validator rejects. <c>mongosh</c> names a line only for a syntax error.</description></item>
    /// <item><description>An ambiguous name such as <c>shop.users.json</c> or <c>2024_sales.json</c> fails the start. Pass the collection
    /// to <c>FromFile</c>.</description></item>
    /// <item><description>In a script, <c>db</c> is the main database. If scripts fill only another one, the start fails until you set
    /// <c>Database</c> to that. <c>new Mongo()</c> and <c>localhost:27017</c> lead to the test's server, and the script can open no other
    /// connection. It gets the variables <c>MONGO_INITDB_DATABASE</c>, <c>MONGO_INITDB_ROOT_USERNAME</c> and
    /// <c>MONGO_INITDB_ROOT_PASSWORD</c>.</description></item>
    /// </list>
    /// </remarks>
    /// <param name="path">The directory. A relative path starts at the directory of the test assembly.</param>
    public static MongoMigration FromDirectory(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return new(path) { _directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path, AppContext.BaseDirectory)) };
    }

    /// <summary>Loads one file of a kind that <see cref="FromDirectory"/> knows. Documents bring the metadata beside them.</summary>
    /// <param name="path">The file. A relative path starts at the directory of the test assembly.</param>
    /// <param name="collection">The collection for a JSON or BSON file. Default: the name of the file.</param>
    public static MongoMigration FromFile(string path, string? collection = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return new(path) { _file = Path.GetFullPath(path, AppContext.BaseDirectory), _collection = collection };
    }

    /// <summary>Runs code, for example the migrations of your application.</summary>
    /// <param name="name">The name that messages use.</param>
    /// <param name="migrateAsync">The code, which gets the connection string of the main database. It runs once for each server.</param>
    public static MongoMigration FromCode(string name, Func<string, CancellationToken, Task> migrateAsync)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(migrateAsync);
        return new(name) { Code = migrateAsync, RunOfCode = _thisRun };
    }

    /// <inheritdoc/>
    public override string ToString() => Name;

    /// <summary>Lists the files to load, in their order. Code has none.</summary>
    /// <param name="all">The migrations of the spec, which may load a subdirectory of this one.</param>
    /// <exception cref="MigrationException">A file cannot be used, or there is none.</exception>
    internal List<MigrationFile> ListFiles(IReadOnlyList<MongoMigration> all)
    {
        var namedPaths = all.Select(other => other._directory ?? other._file).ToHashSet();
        try
        {
            if (_directory is not null)
            {
                return new FileListing(namedPaths.Contains).ReadDirectory(_directory, Name);
            }

            return _file is null ? [] : FileListing.ReadFile(_file, Name, _collection);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new MigrationException($"The migration '{Name}' cannot be read: {e.Message}", e);
        }
    }
}
