using System.Runtime.CompilerServices;
using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Postgres.Migrations;
using Armadillo.Testing.Postgres.Programs;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Postgres;

/// <summary>A migration as PostgreSQL runs it. Later starts reuse the result until a migration, a setting or the server changes.</summary>
internal sealed class Migration
{
    /// <summary>Code may read the clock, variables and static fields, so no other run can use its result.</summary>
    private static readonly string _runId = Guid.NewGuid().ToString("N");

    private static readonly ConditionalWeakTable<SqlMigration, Migration> _bySource = [];

    private readonly string? _path;

    /// <summary>The cache keys of the code before and after its last run. What it changes itself, such as a counter, is no input.</summary>
    [FingerprintIgnore]
    private volatile Tuple<string?, string?>? _lastRun;

    private Migration(SqlMigration source)
    {
        Name = source.Name;
        Code = source.Code;
        FolderMigration = source.FolderMigration;
        _path = source.FilePath is { } path ? Path.GetFullPath(path, AppContext.BaseDirectory) : null;
        Content = source.Sql ?? Path.GetFileName(_path) ?? $"{Name}\n{_runId}";
    }

    /// <summary>The name that messages use.</summary>
    public string Name { get; }

    /// <summary>The code; <see langword="null"/> for SQL.</summary>
    public Func<string, CancellationToken, Task>? Code { get; }

    /// <summary>The file that <c>psql</c> runs; <see langword="null"/> for SQL from code.</summary>
    public string? FilePath => _path;

    /// <summary>The SQL text; the name of a file; for code, the run.</summary>
    public string Content { get; }

    /// <summary>What runs of the file, if it comes from a folder.</summary>
    public FolderMigration? FolderMigration { get; }

    /// <summary>Returns the same object for the same source, because it remembers the last run of the code.</summary>
    public static Migration Of(SqlMigration source) => _bySource.GetValue(source, static source => new Migration(source));

    /// <inheritdoc/>
    public override string ToString() => Name;

    /// <summary>Returns everything on which the result of the migrations depends. Each file counts once, however many migrations use it.</summary>
    /// <returns><see langword="null"/> when it also depends on what cannot be followed.</returns>
    public static IReadOnlyList<KeyPart>? FindInputs(IReadOnlyList<Migration> migrations)
    {
        var paths = migrations.Select(migration => migration._path).OfType<string>().ToList();
        var scriptPaths = new Lazy<IReadOnlyList<string>>(() => SqlFiles.FindWithDependencies(paths, includesData: false));
        var files = SqlFiles.FindWithDependencies(paths)
            .Select(path => new InputFile(path, isMigration: paths.Contains(path), file => !scriptPaths.Value.Contains(file))).ToList();
        var statements = migrations.Where(migration => migration._path is null && migration.Code is null)
            .Select(migration => migration.Content).ToList();
        var scripts = migrations.Where(migration => migration.FolderMigration is not null)
            .Select(migration => migration.ReadScript()).ToList();
        var singlePaths = migrations.Where(migration => migration.FolderMigration is null).Select(migration => migration._path).ToHashSet();
        var singleTexts = files.Where(file => singlePaths.Contains(file.FilePath)).Select(file => file.Text);
        var texts = files.Select(file => file.Text).Concat(statements).Concat(scripts.Select(script => script.Text)).ToList();
        var steps = migrations.Select(migration => migration.FindStepKey()).ToList();
        if (steps.Contains(null) || texts.Exists(CacheRules.IsUnpredictable) || scripts.Exists(script => script.HasHiddenIncludes))
        {
            return null;
        }

        return
        [
            .. steps.OfType<string>(), .. files.Select(file => file.Key), .. statements,
            texts.Exists(CacheRules.HasTimeAsDefault) ? CacheRules.Today : "", .. DescribeRepetitions(paths),
            .. scripts.Select(script => script.Key),
            .. CacheRules.DescribeReading(files.SelectMany(file => file.ReadPieces()).Concat(statements)),
            .. CacheRules.DescribeMarkers(singleTexts.Concat(statements)),
        ];
    }

    /// <summary>Returns how the folders among the migrations were read.</summary>
    public static MigrationReport CreateReport(IEnumerable<Migration> migrations) =>
        new(migrations.Select(migration => migration.FolderMigration).OfType<FolderMigration>());

    /// <summary>Returns what psql runs.</summary>
    /// <exception cref="InvalidDataException">The script cannot run. The message begins with the line.</exception>
    public PsqlScript ReadScript()
    {
        if (FolderMigration?.ReadAbridged(SqlDialect.DollarQuotes) is var (decoded, parts))
        {
            var stored = decoded.IsAbridged ? null : Encoding.Latin1.GetString(File.ReadAllBytes(_path!));
            return new PsqlScript(decoded, stored ?? (decoded.IsVerbatim ? decoded.Text : ""), parts);
        }

        var file = _path is null
            ? ScriptFile.FromBytes(Encoding.UTF8.GetBytes(Content + "\n"))
            : ScriptFile.Read(_path, SqlDialect.DollarQuotes);
        var upPart = MigrationFiles.RemoveDownPart(file.Text, SqlDialect.DollarQuotes);
        return new PsqlScript(file, file.Text, [new ScriptPart(upPart, ScriptTransaction.None)]);
    }

    /// <summary>Runs the code.</summary>
    public async Task RunCodeAsync(PostgresDatabase database, CancellationToken cancellationToken)
    {
        var keyBefore = FindCodeKey();
        await Code!(database.ConnectionString, cancellationToken).ConfigureAwait(false);
        _lastRun = Tuple.Create(keyBefore, SpecEquality.FindCacheKey(Code));
    }

    public IEnumerable<string> FindProblems()
    {
        if (_path is not null && !File.Exists(_path))
        {
            yield return $"Migration '{Name}' does not exist: there is no file {_path}. Let the build copy it: <Content Include=\"{Name}\" CopyToOutputDirectory=\"PreserveNewest\" />.";
        }
        else if (Code is null && FindScriptProblem() is { } problem)
        {
            yield return $"Migration '{Name}', {problem}";
        }
    }

    /// <summary>Says which file runs when, where their names do not: one runs twice, and another one has the same name.</summary>
    private static IEnumerable<string> DescribeRepetitions(List<string> paths)
    {
        var isAmbiguous = paths.GroupBy(Path.GetFileName)
            .Any(group => group.Distinct().Count() is > 1 and var count && count < group.Count());
        return isAmbiguous ? [string.Join(',', paths.Select(path => paths.IndexOf(path)))] : [];
    }

    private string? FindScriptProblem()
    {
        try
        {
            if (_path is null)
            {
                return SqlScript.FindProblem(Content) ?? SqlScript.FindProblem(Encoding.Latin1.GetBytes(ReadScript().Text));
            }

            if (FolderMigration is null && SqlScript.FindFormatProblem(_path) is { } problem)
            {
                return problem;
            }

            var script = ReadScript();
            return SqlScript.FindProblem(Encoding.Latin1.GetBytes(script.Text))
                ?? (script.HasIncludes ? SqlScript.FindProblemOfIncludes(_path) : null);
        }
        catch (InvalidDataException e)
        {
            return e.Message;
        }
    }

    /// <summary>Returns what stands for this step in a cache key; null when its result must not be cached.</summary>
    private string? FindStepKey()
    {
        if (Code is null)
        {
            return Content;
        }

        return FindCodeKey() is { } key ? $"{Content}\n{key}" : null;
    }

    /// <summary>Looks at what the code has captured now, because variables may have changed since the migration was created.</summary>
    private string? FindCodeKey()
    {
        var key = SpecEquality.FindCacheKey(Code!);
        return key is not null && _lastRun is var (before, after) && key == after ? before : key;
    }

    /// <summary>Returns a short hash of the parts, to identify what was made from them.</summary>
    public static string Hash(IEnumerable<string> parts) => KeyPart.Hash([.. parts]);
}
