using System.Globalization;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>The values of the global variables that a client can set.</summary>
internal sealed class GlobalVariables
{
    /// <summary>A condition for <c>information_schema.system_variables</c>. The position in the binary log is no setting.</summary>
    public const string IsSetting = "read_only = 'NO' AND variable_scope <> 'SESSION ONLY' AND variable_name <> 'GTID_BINLOG_STATE'";

    /// <summary>MySQL does not say which variables a client can set. Only these change by themselves or with a restart.</summary>
    public const string MySqlQuery =
        "SHOW GLOBAL VARIABLES WHERE variable_name NOT IN ('gtid_executed', 'gtid_owned', 'gtid_purged', 'init_file')";

    private static readonly string[] _mariaDbQueries =
    [
        "SELECT variable_name, variable_value FROM information_schema.global_variables",
        """
        SELECT concat(key_cache_name, '.KEY_BUFFER_SIZE'), full_size FROM information_schema.key_caches
        WHERE key_cache_name <> 'default' AND segment_number IS NULL
        """,
    ];

    private readonly Product _product;
    private readonly HashSet<string> _settings;
    private readonly HashSet<string> _nulls;
    private Dictionary<string, string> _values = [];

    private GlobalVariables(Product product, List<string[]> settings)
    {
        _product = product;
        _settings = [.. settings.Select(row => row[0])];
        _nulls = [.. settings.Where(row => row[1] == "1").Select(row => row[0])];
    }

    public static string[] GetQueries(Product product) => product.IsMySql ? [MySqlQuery] : _mariaDbQueries;

    public static async Task<GlobalVariables> CaptureAsync(SqlSession session, CancellationToken cancellationToken)
    {
        const string Settings = $"SELECT variable_name, global_value IS NULL FROM information_schema.system_variables WHERE {IsSetting}";
        var variables = new GlobalVariables(
            session.Product, session.Product.IsMySql ? [] : await session.QueryAsync(Settings, cancellationToken).ConfigureAwait(false));
        variables._values = variables.Parse(await ReadAsync(session, cancellationToken).ConfigureAwait(false));
        return variables;
    }

    /// <summary>Names a variable that has another value now; <see langword="null"/> when none has.</summary>
    /// <param name="rows">The rows of <see cref="GetQueries"/>.</param>
    public string? DescribeChange(List<string[]> rows) =>
        FindChanged(rows) is [var name, ..] ? $"the global variable {name.ToLowerInvariant()} was changed" : null;

    /// <summary>Repeats each <c>SET GLOBAL</c> from before the baseline, which a restart has forgotten.</summary>
    public async Task RestoreAsync(SqlSession session, CancellationToken cancellationToken)
    {
        foreach (var name in FindChanged(await ReadAsync(session, cancellationToken).ConfigureAwait(false)))
        {
            var value = _values[name];
            var literal = _nulls.Contains(name) ? "NULL"
                : decimal.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out _) ? value
                : SqlText.Literal(value);
            var variable = string.Join('.', name.Split('.').Select(SqlText.Quote));
            await session.ExecuteAsync($"SET GLOBAL {variable} = {literal}", cancellationToken).ConfigureAwait(false);
        }
    }

    private static Task<List<string[]>> ReadAsync(SqlSession session, CancellationToken cancellationToken) =>
        session.QueryAsync(string.Join(';', GetQueries(session.Product)), cancellationToken);

    private List<string> FindChanged(List<string[]> rows)
    {
        var current = Parse(rows);
        return [.. _values.Keys.Union(current.Keys).Where(name => _values.GetValueOrDefault(name) != current.GetValueOrDefault(name))];
    }

    private Dictionary<string, string> Parse(List<string[]> rows) => rows
        .Where(row => _product.IsMySql || _settings.Contains(row[0]) || row[0].Contains('.', StringComparison.Ordinal))
        .ToDictionary(row => row[0], row => row[1]);
}
