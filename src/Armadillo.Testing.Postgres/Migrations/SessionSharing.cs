using System.Text.RegularExpressions;

namespace Armadillo.Testing.Postgres.Migrations;

/// <summary>Decides which migrations can share a session, because <c>DISCARD ALL</c> undoes all that they do to it.</summary>
internal static partial class SessionSharing
{
    /// <summary>Returns the migrations in their order. Those of one group share a session.</summary>
    /// <param name="migrations">The migrations.</param>
    /// <param name="loners">Those that need a session of their own anyway.</param>
    public static List<List<Migration>> Group(IEnumerable<Migration> migrations, IReadOnlyList<Migration> loners)
    {
        List<List<Migration>> groups = [];
        var (isGroupOpen, mayCallUnknownCode) = (false, false);
        foreach (var migration in migrations)
        {
            var script = mayCallUnknownCode || migration.Code is not null ? null : migration.ReadScript();
            mayCallUnknownCode = script is null || MayStoreLastingChange(script);
            var canShare = script is not null && !NeedsOwnSession(script) && !loners.Contains(migration);
            if (!canShare || !isGroupOpen)
            {
                groups.Add([]);
            }

            groups[^1].Add(migration);
            isGroupOpen = canShare;
        }

        return groups;
    }

    private static bool NeedsOwnSession(PsqlScript script) =>
        script.IsAbridged || OwnSessionFeature().IsMatch(script.Text) || LastingChange().IsMatch(script.Text);

    /// <summary>Whether a later file could change its session for good without saying so, by calling what this one defines.</summary>
    private static bool MayStoreLastingChange(PsqlScript script) =>
        script.HasIncludes || (StoredCode().IsMatch(script.Text) && LastingChange().IsMatch(script.Text));

    /// <summary>
    /// Commands of psql, whose variables and options stay; libraries of extensions; the encoding of the next file; reads of the statistics
    /// and the temporary schema that earlier files have left.
    /// </summary>
    [GeneratedRegex(
        @"\\|\b(EXTENSION|client_encoding|SET\s+NAMES|pg_stat_\w+|current_schemas)\b",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex OwnSessionFeature();

    /// <summary>
    /// Defaults and triggers for new sessions, the names of custom settings, libraries, and the state of interpreters, of other
    /// connections and of the random generator. Strings and comments are searched too, because code may be built from them.
    /// </summary>
    [GeneratedRegex(
        @"\bALTER\s+(DATABASE|ROLE|USER|SYSTEM)\b|\b(pg_db_role_setting|pg_reload_conf|ON\s+login|temp_buffers|setseed|SET\s+seed)\b"
            + @"|\b(RE)?SET\s+((LOCAL|SESSION)\s+)?(""?\w+""?\s*\.|%)|\bset_config\b(?!\s*\(\s*'(?!seed)\w+'\s*,)"
            + @"|\b(SET|ALTER)\s+('|%|/\*|--)|\bLOAD\s+(E?'|\$|%)|\bdblink|\bpl(python|perl|tcl|v8)",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex LastingChange();

    [GeneratedRegex(@"\b(FUNCTION|PROCEDURE|VIEW|RULE|POLICY)\b", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex StoredCode();
}
