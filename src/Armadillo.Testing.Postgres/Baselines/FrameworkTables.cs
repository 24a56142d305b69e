namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>Recognizes the tables of frameworks that keep a part of their content in memory, and break when it is reset.</summary>
internal static class FrameworkTables
{
    private static readonly (string Table, string Risk, string Patterns)[] _known =
    [
        (
            "qrtz_fired_triggers",
            "Quartz marks the triggers that it has acquired, and never fires one again whose mark a reset has put back",
            "\"qrtz_*\""),
        (
            "mt_event_progression",
            "Marten's projection daemon remembers the number of the last event, and skips new events after a reset",
            "\"mt_events_sequence\", \"mt_event_progression\""),
    ];

    /// <summary>Returns a warning with its remedy for each such framework whose tables are reset.</summary>
    public static IEnumerable<string> FindRisks(IReadOnlyList<Relation> relations)
    {
        foreach (var (table, risk, patterns) in _known)
        {
            if (relations.Any(relation => relation.Kind == RelationKind.Table && relation.ExclusionNames.Contains(table)))
            {
                yield return $"{risk}. Add ExcludeFromReset = [{patterns}] to the PostgresSpec.";
            }
        }
    }
}
