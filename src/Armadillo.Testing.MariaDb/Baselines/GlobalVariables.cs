using System.Globalization;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>The values of the global variables that a client can set.</summary>
internal sealed class GlobalVariables
{
    /// <summary>A condition for <c>information_schema.system_variables</c>. The position in the binary log is no setting.</summary>
    public const string IsSetting = "read_only = 'NO' AND variable_scope <> 'SESSION ONLY' AND variable_name <> 'GTID_BINLOG_STATE'";

    /// <summary>MySQL does not say which variables a client can set. Only these change by themselves or with a restart.</summary>
    public const string MySqlQuery =
        "SHOW GLOBAL VARIABLES WHERE variable_name NOT IN ('gtid_executed', 'gtid_owned', 'gtid_purged', 'init_file')";

    private const string KeyCachesQuery = """
        SELECT concat(key_cache_name, '.KEY_BUFFER_SIZE'), full_size FROM information_schema.key_caches
        WHERE key_cache_name <> 'default' AND segment_number IS NULL
        """;

    /// <summary>Leaves room for the long query of <see cref="SummarizeAsync"/>, the others of its round trip, and its result.</summary>
    private const int MinPacketLimit = 1 << 20;

    private readonly Product _product;
    private readonly HashSet<string> _settings;
    private readonly HashSet<string> _nulls;
    private Dictionary<string, string> _values = [];

    /// <summary>The result of <see cref="Queries"/> at the baseline, if that has all values in one text.</summary>
    private List<string[]>? _summary;

    private GlobalVariables(Product product, List<string[]> settings)
    {
        _product = product;
        _settings = [.. settings.Select(row => row[0])];
        _nulls = [.. settings.Where(row => row[1] == "1").Select(row => row[0])];
        Queries = GetListQueries(product);
    }

    /// <summary>The queries whose rows <see cref="DescribeChangeAsync"/> needs.</summary>
    public string[] Queries { get; private set; }

    public static async Task<GlobalVariables> CaptureAsync(SqlSession session, CancellationToken cancellationToken)
    {
        const string Settings = $"SELECT variable_name, global_value IS NULL FROM information_schema.system_variables WHERE {IsSetting}";
        var settings = session.Product.IsMySql ? [] : await session.QueryAsync(Settings, cancellationToken).ConfigureAwait(false);
        var variables = new GlobalVariables(session.Product, settings);
        variables._values = variables.Parse(await ReadAsync(session, cancellationToken).ConfigureAwait(false));
        if (!session.Product.IsMySql && long.Parse(variables._values["MAX_ALLOWED_PACKET"], CultureInfo.InvariantCulture) >= MinPacketLimit)
        {
            await variables.SummarizeAsync(session, cancellationToken).ConfigureAwait(false);
        }

        return variables;
    }

    /// <summary>Names a variable that has another value now; <see langword="null"/> when none has.</summary>
    /// <param name="session">The connection of the reset.</param>
    /// <param name="rows">The rows of <see cref="Queries"/>.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<string?> DescribeChangeAsync(SqlSession session, List<string[]> rows, CancellationToken cancellationToken)
    {
        if (_summary is not null)
        {
            if (rows.SelectMany(row => row).SequenceEqual(_summary.SelectMany(row => row), StringComparer.Ordinal))
            {
                return null;
            }

            rows = await ReadAsync(session, cancellationToken).ConfigureAwait(false);
        }

        return FindChanged(rows) is [var name, ..] ? $"the global variable {name.ToLowerInvariant()} was changed" : null;
    }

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

    private static string[] GetListQueries(Product product) =>
        product.IsMySql ? [MySqlQuery] : ["SELECT variable_name, variable_value FROM information_schema.global_variables", KeyCachesQuery];

    private static Task<List<string[]>> ReadAsync(SqlSession session, CancellationToken cancellationToken) =>
        session.QueryAsync(string.Join(';', GetListQueries(session.Product)), cancellationToken);

    /// <summary>MariaDB's list copies 12 KB for each variable, so asking for the values by name takes less than half the time.</summary>
    private async Task SummarizeAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var names = _settings.Select(name => $"@@global.{name}");
        string[] queries = [$"SELECT json_array({string.Join(',', names)})", KeyCachesQuery];
        try
        {
            // A result that exceeds max_allowed_packet is NULL.
            if (await session.QueryAsync(string.Join(';', queries), cancellationToken).ConfigureAwait(false) is [[not ""], ..] summary)
            {
                (Queries, _summary) = (queries, summary);
            }
        }
        catch (MySqlException)
        {
            // The variable of a plugin may refuse to be read by its name. The list has it.
        }
    }

    private List<string> FindChanged(List<string[]> rows)
    {
        var current = Parse(rows);
        return [.. _values.Keys.Union(current.Keys).Where(name => _values.GetValueOrDefault(name) != current.GetValueOrDefault(name))];
    }

    private Dictionary<string, string> Parse(List<string[]> rows) => rows
        .Where(row => _product.IsMySql || _settings.Contains(row[0]) || row[0].Contains('.', StringComparison.Ordinal))
        .ToDictionary(row => row[0], row => row[1]);
}
