using System.Collections.Frozen;

namespace Armadillo.Testing.Protocols;

/// <summary>Knows the words before a parenthesis that change no data. A missing function only adds points to a sweep.</summary>
internal static class SqlFunctions
{
    private const string Keywords = """
        all and any array as between by case cast cube distinct else except exists filter from group grouping having ilike in index
        intersect is join key lateral like limit match against materialized not offset on only or over partition rollup row select sets
        some then union using values when where with within zone bit char character decimal numeric time timestamp varchar varying
        """;

    private const string BuiltIns = """
        abs age ascii avg bool_and bool_or btrim cardinality ceil ceiling char_length chr clock_timestamp coalesce concat concat_ws
        connection_id convert count curdate current_database current_schema current_schemas current_setting current_timestamp currval
        database date datediff day decode dense_rank encode every exp extract first_value floor format format_type found_rows
        from_unixtime gen_random_uuid generate_series greatest group_concat hashtext hashtextextended hex hour if ifnull initcap instr
        interval isnull lag last_insert_id last_value lastval lcase lead least left length ln locate log lower lpad ltrim max md5 min
        minute mod month nextval now ntile nullif octet_length percentile_cont percentile_disc plainto_tsquery position pow power rand
        random rank repeat replace reverse right round row_count row_number row_to_json rpad rtrim second set_config sha256 sign similarity
        sleep split_part sqrt starts_with statement_timestamp stddev strpos substr substring sum sysdate timestampadd timestampdiff
        timezone transaction_timestamp translate trim trunc ucase unaccent unhex unix_timestamp unnest upper utc_timestamp uuid version
        websearch_to_tsquery year pg_backend_pid pg_is_in_recovery pg_relation_size pg_sleep pg_table_is_visible pg_typeof
        array_agg array_append array_cat array_length array_position array_remove array_to_json array_to_string date_add date_bin
        date_format date_part date_sub date_trunc make_date make_interval make_time make_timestamp make_timestamptz string_agg
        string_to_array to_char to_date to_days to_hex to_json to_jsonb to_number to_regclass to_timestamp to_tsquery to_tsvector
        ts_headline ts_rank ts_rank_cd st_area st_asgeojson st_astext st_contains st_distance st_dwithin st_geomfromtext st_intersects
        st_makepoint st_setsrid st_transform st_within st_x st_y
        """;

    /// <summary>Only those that an application is unlikely to use for a function of its own, unlike that of <c>make_date</c>.</summary>
    private static readonly string[] _prefixes = ["json_", "jsonb_", "pg_get_", "regexp_"];

    private static readonly string[] _lockPrefixes = ["pg_advisory_", "pg_try_advisory_", "get_lock", "release_lock", "release_all_locks"];

    private static readonly FrozenSet<string> _names = $"{Keywords} {BuiltIns}"
        .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    public static bool IsHarmless(string name) => _names.Contains(name) || StartsWithAny(name, _prefixes);

    public static bool IsLock(string name) => StartsWithAny(name, _lockPrefixes);

    private static bool StartsWithAny(string name, string[] prefixes) =>
        Array.Exists(prefixes, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));
}
