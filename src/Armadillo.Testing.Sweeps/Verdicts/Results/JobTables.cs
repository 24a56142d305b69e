using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>The default names under which job and messaging libraries keep their attempts, nodes, leases and statistics.</summary>
internal static class JobTables
{
    private static readonly (string Library, ResetExclusions Names)[] _libraries =
    [
        ("Hangfire", new(["hangfire.*", "hangfire", "{hangfire}"])),
        ("Quartz", new(["qrtz_*"])),
        ("Wolverine", new(["wolverine_*"])),
        ("Marten", new(["mt_event_progression", "mt_high_water_skips", "mt_hilo"])),
        ("MassTransit", new(["InboxState", "OutboxState", "OutboxMessage", "inbox_state", "outbox_state", "outbox_message"])),
        ("BullMQ", new(["bull"])),
    ];

    /// <returns>Null for a row of the application.</returns>
    public static string? FindLibrary(ResultRow row)
    {
        if (row.Kind is RowKind.Sent or RowKind.Response)
        {
            return null;
        }

        var withSchema = row.Table.QualifiedName.Split('.', 2)[^1];
        return _libraries.FirstOrDefault(library => library.Names.Contains(row.Table.Name, withSchema)).Library;
    }
}
