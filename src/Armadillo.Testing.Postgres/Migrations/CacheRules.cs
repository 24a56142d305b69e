using System.Globalization;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Postgres.Migrations;

/// <summary>Decides whether the result of migrations can be used again, and for how long.</summary>
internal static partial class CacheRules
{
    /// <summary>Whether the result depends on something that cannot be followed: programs, variables, files that the server reads, the time.</summary>
    public static bool IsUnpredictable(string sql)
    {
        // What functions, views and default values do later is not a part of the result.
        var text = DefaultValue().Replace(FunctionBody().Replace(Comment().Replace(sql, ""), " "), " ");
        return Unpredictable().IsMatch(text);
    }

    /// <summary>Whether new rows may get the time by default, for example <c>created_at timestamptz DEFAULT now()</c>.</summary>
    public static bool HasTimeAsDefault(string sql) => DefaultValue().IsMatch(sql);

    /// <summary>Rows with default values such as <c>now()</c> may contain the date. They are made anew each day.</summary>
    public static string Today => TimeProvider.System.GetLocalNow().ToString("yyyy-MM-dd zzz", CultureInfo.InvariantCulture);

    /// <summary>
    /// Returns a further part of the key for scripts that earlier releases may have read differently: they rolled back open transactions
    /// in silence, and knew other down markers. The results of all other scripts stay valid.
    /// </summary>
    public static IEnumerable<string> DescribeReading(IEnumerable<string> scripts) =>
        scripts.Any(ChangedReading().IsMatch) ? ["reading 2"] : [];

    /// <summary>Returns a further part of the key for single scripts of which earlier releases may have taken data for a marker.</summary>
    public static IEnumerable<string> DescribeMarkers(IEnumerable<string> scripts) => scripts.Any(DownLine().IsMatch) ? ["reading 3"] : [];

    [GeneratedRegex(@"--[ \t-]*(?:migrate:|\+\w+[ \t]+|//[ \t]*@|!|create above / )?(?:downs?|undo|drop below)\b", RegexOptions.IgnoreCase)]
    private static partial Regex DownLine();

    [GeneratedRegex(@"\b(?:begin|start|autocommit|downs?|undo|drop below)\b", RegexOptions.IgnoreCase)]
    private static partial Regex ChangedReading();

    [GeneratedRegex(@"(?m)^\s*--.*$")]
    private static partial Regex Comment();

    [GeneratedRegex(@"\bAS\s+(?<quote>\$\w*\$).*?\k<quote>", RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex FunctionBody();

    [GeneratedRegex(@"\bDEFAULT\s+\(?\s*(?:timezone\s*\([^()]*,\s*)?(?:now\(\)|current_\w+|localtime\w*|clock_timestamp\(\)|statement_timestamp\(\)|transaction_timestamp\(\))", RegexOptions.IgnoreCase)]
    private static partial Regex DefaultValue();

    [GeneratedRegex(
        """
        ^\s*\\(?:!|g\s*\||o\s*\||gexec|getenv)          # programs and variables of the shell
        |^\s*\\(?:i|ir|include|include_relative|copy|set)\b.*(?:`|(?<!:):['"]?\w|\bprogram\b)
        |\bfrom\s+program\b|(?<!\\)\bcopy\s[^;]*\sfrom\s+'     # read by the server
        |\b(?:pg_read_file|pg_read_binary_file|pg_ls_dir|lo_import|dblink)\s*\(
        |\b(?:now|clock_timestamp|statement_timestamp|transaction_timestamp|timeofday)\s*\(\s*\)
        |\b(?:current_date|current_time|current_timestamp|localtime|localtimestamp)\b
        |'(?:now|today|yesterday|tomorrow)'
        """,
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Unpredictable();
}
