using System.Collections.Frozen;

namespace Armadillo.Testing.Protocols;

/// <summary>Knows the words before a parenthesis that change no data. A missing function only adds points to a sweep.</summary>
internal static class SqlFunctions
{
    private const string Keywords = """
        all and any array as between by case cast cube distinct else except exists filter from group grouping having ilike in index
        intersect is join key lateral like limit match against materialized not offset on only or over partition rollup row select sets
        some then union using values when where with within zone bit char character decimal numeric time timestamp varchar varying
        conflict returning set current_time localtime localtimestamp xmlattributes xmlconcat xmlelement xmlforest xmlparse xmlserialize
        """;

    private const string BuiltIns = """
        abs age ascii avg bool_and bool_or btrim cardinality ceil ceiling char_length chr clock_timestamp coalesce concat concat_ws
        connection_id convert count curdate current_database current_schema current_schemas current_setting current_timestamp currval
        database date datediff day decode dense_rank encode every exp extract first_value floor format format_type found_rows
        from_unixtime gen_random_uuid generate_series greatest group_concat hashtext hashtextextended hex hour if ifnull initcap instr
        interval isnull lag last_insert_id last_value lastval lcase lead least left length ln lower lpad ltrim max md5 min
        minute mod month nextval now ntile nullif octet_length percentile_cont percentile_disc plainto_tsquery position pow power rand
        random rank repeat replace right round row_count row_number row_to_json rpad rtrim second set_config sha256 similarity
        sleep split_part sqrt starts_with statement_timestamp stddev strpos substr substring sum sysdate timestampadd timestampdiff
        timezone transaction_timestamp translate trim trunc ucase unaccent unhex unix_timestamp unnest upper utc_timestamp uuid version
        websearch_to_tsquery year pg_backend_pid pg_is_in_recovery pg_relation_size pg_sleep pg_table_is_visible pg_typeof
        array_agg array_append array_cat array_length array_position array_remove array_to_json array_to_string date_add date_bin
        date_format date_part date_sub date_trunc make_date make_interval make_time make_timestamp make_timestamptz string_agg
        string_to_array to_char to_date to_days to_hex to_json to_jsonb to_number to_regclass to_timestamp to_tsquery to_tsvector
        ts_headline ts_rank ts_rank_cd st_area st_asgeojson st_astext st_contains st_distance st_dwithin st_geomfromtext st_intersects
        st_makepoint st_setsrid st_transform st_within st_x st_y
        json_agg json_array json_array_elements json_array_elements_text json_array_length json_arrayagg json_build_array json_build_object
        json_contains json_each json_each_text json_extract json_extract_path json_extract_path_text json_insert json_keys json_length
        json_object json_object_agg json_object_keys json_objectagg json_overlaps json_populate_record json_populate_recordset json_query
        json_remove json_replace json_search json_set json_table json_to_record json_to_recordset json_type json_typeof json_unquote
        json_valid json_value jsonb_agg jsonb_array_elements jsonb_array_elements_text jsonb_array_length jsonb_build_array
        jsonb_build_object jsonb_each jsonb_each_text jsonb_exists jsonb_extract_path jsonb_extract_path_text jsonb_insert jsonb_object
        jsonb_object_agg jsonb_object_keys jsonb_path_exists jsonb_path_match jsonb_path_query jsonb_path_query_array jsonb_path_query_first
        jsonb_populate_record jsonb_populate_recordset jsonb_set jsonb_strip_nulls jsonb_to_record jsonb_to_recordset jsonb_typeof
        regexp_instr regexp_like regexp_match regexp_matches regexp_replace regexp_split_to_array regexp_split_to_table regexp_substr
        """;

    /// <summary>
    /// Built-in functions that an application may overload with a command of its own, which it then calls without a table.
    /// </summary>
    private static readonly string[] _verbs =
        ["convert", "decode", "encode", "format", "rank", "repeat", "replace", "round", "translate", "trim", "trunc"];

    private static readonly string[] _lockPrefixes = ["pg_advisory_", "pg_try_advisory_", "get_lock", "release_lock", "release_all_locks"];

    private static readonly FrozenSet<string> _names = $"{Keywords} {BuiltIns}"
        .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    /// <param name="name">The word.</param>
    /// <param name="hasTable">Whether the statement reads or writes a table.</param>
    public static bool IsHarmless(string name, bool hasTable)
    {
        if (!hasTable && _verbs.Contains(name, StringComparer.OrdinalIgnoreCase))
        {
            return false;
        }

        return _names.Contains(name) || name.StartsWith("pg_get_", StringComparison.OrdinalIgnoreCase);
    }

    public static bool IsLock(string name) => StartsWithAny(name, _lockPrefixes);

    private static bool StartsWithAny(string name, string[] prefixes) =>
        Array.Exists(prefixes, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));
}
