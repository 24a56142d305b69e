using System.Collections;
using System.Reflection;
using Armadillo.Testing.Callbacks;
using Npgsql;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>What differs between the versions of Npgsql that an application may have: 8 and later.</summary>
internal static class NpgsqlVersions
{
    private static readonly MethodInfo? _clear = typeof(NpgsqlDataSource).GetMethod("Clear", BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic, []);

    static NpgsqlVersions()
    {
        AppDomain.CurrentDomain.AssemblyLoad += (_, e) => HookBoundary.Run("read the version of EF Core", () => Check(e.LoadedAssembly));
        Array.ForEach(AppDomain.CurrentDomain.GetAssemblies(), Check);
    }

    /// <summary>Whether connections may use Kerberos encryption, which costs time; since Npgsql 10.</summary>
    public static bool HasGssEncryption { get; } = typeof(NpgsqlConnectionStringBuilder).GetProperty("GssEncryptionMode") is not null;

    /// <summary>
    /// Whether Entity Framework Core 8 or 9 is there. It keeps services for each data source and fails when there are more than 20 of them, so a new database
    /// then gets the name and the data source of one that is no longer used.
    /// </summary>
    public static bool MustReuseDataSources { get; private set; }

    /// <summary>Closes the idle connections of a data source. The method is public since Npgsql 9.</summary>
    public static void ClearPool(this NpgsqlDataSource dataSource) => _clear?.Invoke(dataSource, null);

    /// <summary>
    /// Closes the idle connections of all data sources of this process that use one of the ports, including those that an application or
    /// Entity Framework Core has created for itself. Npgsql lists them only for its metrics; a version without that list is left alone.
    /// </summary>
    /// <param name="ports">The ports of the server.</param>
    /// <param name="database">Limits it to the data sources of one database; null for all.</param>
    /// <returns>Whether this version has the list.</returns>
    public static bool ClearPoolsOf(IReadOnlyCollection<int> ports, string? database = null)
    {
        const BindingFlags Private = BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;
        var type = typeof(NpgsqlDataSource).Assembly.GetType("Npgsql.MetricsReporter");
        if (type?.GetField("Reporters", Private)?.GetValue(null) is not IList reporters
            || type.GetField("_dataSource", Private) is not { } source)
        {
            return false;
        }

        List<NpgsqlDataSource> dataSources;
        lock (reporters)
        {
            dataSources = [.. reporters.Cast<object>().Select(source.GetValue).OfType<NpgsqlDataSource>()];
        }

        dataSources.FindAll(dataSource => Matches(dataSource.ConnectionString)).ForEach(ClearPool);
        return true;

        bool Matches(string text)
        {
            // A long run has thousands of data sources, and a search is much faster than the parser.
            if (!text.Contains(database ?? "", StringComparison.Ordinal))
            {
                return false;
            }

            var address = new NpgsqlConnectionStringBuilder(text);
            return ports.Contains(address.Port) && (database is null || address.Database == database);
        }
    }

    /// <summary>Begins <c>COPY … TO STDOUT</c> in text format.</summary>
    public static Task<StreamReader> BeginExportAsync(this NpgsqlConnection connection, string sql, CancellationToken cancellationToken) =>
        BeginCopyAsync<StreamReader>(connection, nameof(NpgsqlConnection.BeginTextExportAsync), sql, cancellationToken);

    /// <summary>Begins <c>COPY … FROM STDIN</c> in text format.</summary>
    public static Task<StreamWriter> BeginImportAsync(this NpgsqlConnection connection, string sql, CancellationToken cancellationToken) =>
        BeginCopyAsync<StreamWriter>(connection, nameof(NpgsqlConnection.BeginTextImportAsync), sql, cancellationToken);

    /// <summary>These methods have other return types since Npgsql 10, so a compiled call fits only one side.</summary>
    private static async Task<T> BeginCopyAsync<T>(NpgsqlConnection connection, string name, string sql, CancellationToken token)
    {
        var method = typeof(NpgsqlConnection).GetMethod(name, [typeof(string), typeof(CancellationToken)])!;
        var task = (Task)method.Invoke(connection, BindingFlags.DoNotWrapExceptions, binder: null, [sql, token], culture: null)!;
        await task.ConfigureAwait(false);
        return (T)method.ReturnType.GetProperty(nameof(Task<>.Result))!.GetValue(task)!;
    }

    private static void Check(Assembly assembly) =>
        MustReuseDataSources |= assembly.GetName() is { Name: "Npgsql.EntityFrameworkCore.PostgreSQL", Version.Major: < 10 };
}
